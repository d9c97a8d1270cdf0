package io.skep.daemon.swarm;

import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.http.ApiException;
import io.skep.model.Default;
import io.skep.node.StoredDefaults;
import io.skep.node.SwarmState;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the daemon's swarm membership.
 *
 * @param in the running node; null if there is none
 * @param locked the swarm this node is in, if its keys are locked
 * @param joining the status of a join in progress
 * @param between the node's last state while it restarts, as for a role change
 */
record DaemonState(
    @Nullable SwarmNode in,
    @Nullable LockedSwarm locked,
    @Nullable LocalNodeStatus joining,
    @Nullable SwarmState between) {

  LocalNodeState state() {
    if (locked != null) {
      return LocalNodeState.LOCKED;
    }
    if (joining != null) {
      return LocalNodeState.PENDING;
    }
    return in == null && between == null ? LocalNodeState.INACTIVE : LocalNodeState.ACTIVE;
  }

  /** Throws an {@link ApiException} with Docker's message if in a swarm or joining one. */
  void requireOutside() {
    if (state() != LocalNodeState.INACTIVE) {
      throw new ApiException(503, LocalNodeStatus.INSIDE_WORDS);
    }
  }

  /** The stored state of the swarm; null if the node is not in one. */
  @Nullable SwarmState kept() {
    if (in != null) {
      return in.state();
    }
    return locked != null ? locked.state() : between;
  }

  LocalNodeStatus localStatus() {
    if (in != null) {
      return in.localStatus();
    }
    if (locked != null) {
      return locked.localStatus();
    }
    if (joining != null) {
      return joining;
    }
    return between == null
        ? LocalNodeStatus.OUTSIDE
        : LocalNodeStatus.of(between.nodeId(), between.advertiseAddress());
  }

  /** Returns the format number of the release whose defaults the swarm uses. */
  int defaults(Path swarm) {
    if (in != null) {
      return in.active().map(it -> it.view().current().defaults()).orElseGet(in::defaults);
    }
    return state() == LocalNodeState.INACTIVE ? Default.NEWEST : new StoredDefaults(swarm).get();
  }
}
