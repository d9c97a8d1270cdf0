package io.skep.daemon.swarm;

import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.http.ApiException;
import io.skep.ca.PkiException;
import io.skep.ca.UnlockKey;
import io.skep.node.NodeKeys;
import io.skep.node.SwarmState;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A swarm whose key store is locked until an operator provides the unlock key. */
record LockedSwarm(SwarmState state, Path directory) {
  LocalNodeStatus localStatus() {
    return new LocalNodeStatus(
        Optional.empty(), state.advertiseAddress(), LocalNodeStatus.LOCKED_ERROR, List.of());
  }

  NodeKeys unlock(UnlockKey key) {
    try {
      return NodeKeys.unlock(directory, key);
    } catch (PkiException wrongKey) {
      throw new ApiException(401, String.valueOf(wrongKey.getMessage()));
    }
  }
}
