package io.skep.daemon.swarm;

import io.skep.api.control.SwarmJoinService;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.daemon.manager.SwarmManager;
import io.skep.node.ManagerHints;
import io.skep.node.SwarmState;
import io.skep.transport.ControlException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What {@code docker info} shows of a node that is in a swarm.
 *
 * @param manager null on workers
 * @param managerIds the managers' node IDs, by address
 * @param connectionError why the node reaches no manager; empty if it does
 * @param raftJoinError the last refusal to add this new manager to the Raft group
 */
record DockerInfoStatus(
    SwarmState state,
    @Nullable SwarmManager manager,
    Map<String, String> managerIds,
    String connectionError,
    @Nullable ControlException raftJoinError,
    NodeAddress address) {

  LocalNodeStatus status() {
    return new LocalNodeStatus(
        Optional.of(state.nodeId()), state.advertiseAddress(), error(), managers());
  }

  private List<LocalNodeStatus.Manager> managers() {
    return manager != null
        ? SwarmJoinService.managersForInfo(manager.system().view())
        : state.managers().stream()
            .map(each -> new LocalNodeStatus.Manager(managerIds.getOrDefault(each, ""), each))
            .toList();
  }

  private String error() {
    // the leader refuses this node's addresses
    return address.leaderRefusal().orElseGet(this::localError);
  }

  private String localError() {
    String error =
        // A manager is a "member" once it has joined the Raft group.
        manager == null || (!state.member() && !connectionError.isEmpty())
            ? connectionError
            : notLoadedReason().or(this::raftJoinMessage).orElse("");
    // An address error replaces other errors, because it explains them. Only LOG_UNREAD_ERROR (the
    // manager has not loaded the swarm's state yet) is kept, and comes first.
    return addressError()
        .map(
            addressProblem ->
                error.startsWith(LocalNodeStatus.LOG_UNREAD_ERROR)
                    ? error + ": " + addressProblem
                    : addressProblem)
        .orElse(error);
  }

  private Optional<String> addressError() {
    Optional<String> problem = address.problem();
    if (address.isManagerCutOff()) { // it has no leader, and its address is new or lost
      String movedMessage =
          "The swarm does not have a leader, and this manager has moved to "
              + state.advertiseAddress()
              + ": start the managers that are down";
      return Optional.of(problem.orElse(movedMessage) + ". " + ManagerHints.ADVICE);
    }
    boolean connected = manager != null || connectionError.isEmpty();
    return problem.map(
        addressProblem -> connected ? addressProblem : addressProblem + ". " + ManagerHints.ADVICE);
  }

  /** Why this manager has not loaded the swarm state yet; empty if it has, and on workers. */
  private Optional<String> notLoadedReason() {
    return manager != null && state.member()
        ? manager.system().notLoadedReason()
        : Optional.empty();
  }

  /** Why this new manager has not been added to the Raft group; empty if no attempt has failed. */
  private Optional<String> raftJoinMessage() {
    return state.member() || raftJoinError == null
        ? Optional.empty()
        : Optional.of("this manager is not yet one of the managers: " + raftJoinError.getMessage());
  }
}
