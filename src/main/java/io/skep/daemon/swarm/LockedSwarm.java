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
record LockedSwarm(SwarmState state, Path folder) {
  LocalNodeStatus localStatus() {
    return new LocalNodeStatus(
        Optional.empty(), state.advertiseAddress(), LocalNodeStatus.LOCKED_WORDS, List.of());
  }

  /** Throws an {@link ApiException} with Docker's message if the key is wrong. */
  NodeKeys open(UnlockKey key) {
    try {
      return NodeKeys.unlock(folder, key);
    } catch (PkiException wrong) {
      throw new ApiException(401, String.valueOf(wrong.getMessage()));
    }
  }
}
