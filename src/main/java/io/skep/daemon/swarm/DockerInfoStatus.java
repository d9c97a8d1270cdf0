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
 * @param connectionError why the node reaches no manager; empty if it does
 * @param notAdded the last refusal to add this new manager to the Raft group
 */
record DockerInfoStatus(
    SwarmState state,
    @Nullable SwarmManager manager,
    Map<String, String> managerIds,
    String connectionError,
    @Nullable ControlException notAdded,
    NodeAddress address) {

  LocalNodeStatus status() {
    return new LocalNodeStatus(
        Optional.of(state.nodeId()), state.advertiseAddress(), error(), managers());
  }

  private List<LocalNodeStatus.Manager> managers() {
    return manager != null
        ? SwarmJoinService.named(manager.system().view())
        : state.managers().stream()
            .map(each -> new LocalNodeStatus.Manager(managerIds.getOrDefault(each, ""), each))
            .toList();
  }

  private String error() {
    return address.refusal().orElseGet(this::ownError);
  }

  private String ownError() {
    String error =
        manager == null || (!state.member() && !connectionError.isEmpty())
            ? connectionError
            : unread().or(this::waiting).orElse("");
    // An address error replaces other errors, because it explains them. Only the error that the
    // manager has no data yet is kept, and comes first.
    return addressError()
        .map(lost -> error.startsWith(LocalNodeStatus.UNREAD_WORDS) ? error + ": " + lost : lost)
        .orElse(error);
  }

  private Optional<String> addressError() {
    Optional<String> trouble = address.trouble();
    if (address.isManagerCutOff()) {
      String moved =
          "The swarm does not have a leader, and this manager has moved to "
              + state.advertiseAddress()
              + ": start the managers that are down";
      return Optional.of(trouble.orElse(moved) + ". " + ManagerHints.ADVICE);
    }
    boolean connected = manager != null || connectionError.isEmpty();
    return trouble.map(lost -> connected ? lost : lost + ". " + ManagerHints.ADVICE);
  }

  /** Why this manager's view has no data of the swarm yet; empty if it has, and on workers. */
  private Optional<String> unread() {
    return manager != null && state.member() ? manager.system().unread() : Optional.empty();
  }

  /** Why this new manager has not been added to the Raft group; empty if no attempt has failed. */
  private Optional<String> waiting() {
    return state.member() || notAdded == null
        ? Optional.empty()
        : Optional.of("this manager is not yet one of the managers: " + notAdded.getMessage());
  }
}
