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
 * A snapshot of the Skep daemon's swarm membership. Components that do not apply are null.
 *
 * @param locked the swarm this node is in, if its keys are locked
 * @param joining the status of a join in progress
 * @param restarting the node's last state while it restarts, as for a role change
 */
record DaemonState(
    @Nullable SwarmNode node,
    @Nullable LockedSwarm locked,
    @Nullable LocalNodeStatus joining,
    @Nullable SwarmState restarting) {

  LocalNodeState state() {
    if (locked != null) {
      return LocalNodeState.LOCKED;
    }
    if (joining != null) {
      return LocalNodeState.PENDING;
    }
    return node == null && restarting == null ? LocalNodeState.INACTIVE : LocalNodeState.ACTIVE;
  }

  /** Throws an {@link ApiException} with Docker's message if in a swarm or joining one. */
  void requireNotInSwarm() {
    if (state() != LocalNodeState.INACTIVE) {
      throw new ApiException(503, LocalNodeStatus.ALREADY_IN_SWARM_ERROR);
    }
  }

  /** The stored state of the swarm; null if the node is not in one. */
  @Nullable SwarmState storedState() {
    if (node != null) {
      return node.state();
    }
    return locked != null ? locked.state() : restarting;
  }

  LocalNodeStatus localStatus() {
    if (node != null) {
      return node.localStatus();
    }
    if (locked != null) {
      return locked.localStatus();
    }
    if (joining != null) {
      return joining;
    }
    return restarting == null
        ? LocalNodeStatus.NOT_IN_SWARM
        : LocalNodeStatus.of(restarting.nodeId(), restarting.advertiseAddress());
  }

  /** Returns the storage format number of the release whose default behaviors the swarm uses. */
  int defaultsVersion(Path swarmDir) {
    if (node != null) {
      // Only a manager that has loaded the swarm's state has an active swarm.
      return node.activeSwarm()
          .map(it -> it.view().current().defaultsVersion())
          .orElseGet(node::defaultsVersion);
    }
    return state() == LocalNodeState.INACTIVE
        ? Default.NEWEST
        : new StoredDefaults(swarmDir).format();
  }
}
