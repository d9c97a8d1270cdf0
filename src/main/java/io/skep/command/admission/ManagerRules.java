package io.skep.command.admission;

import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.node.NodeRejection.LastManager;
import io.skep.entity.node.NodeRejection.QuorumLoss;
import io.skep.model.NodeId;
import io.skep.model.Rejection;
import io.skep.model.spec.node.NodeRole;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Map;
import java.util.Optional;

/** Refuses a demotion that would leave the swarm without a manager or without a quorum. */
public final class ManagerRules {
  private ManagerRules() {}

  /** The rule for a demotion takes a lock, so that two nodes are never demoted at once. */
  public static AdmissionRule of(SwarmView view, NodeId id, NodeCommand command, Quorum quorum) {
    return command instanceof UpdateNode update
            && !NodeRole.MANAGER.is(update.spec().role())
            && isManager(view, id)
        ? new AdmissionRule(
            Map.of(LockNames.MANAGERS, id.value()), latest -> checkDemotion(latest, id, quorum))
        : AdmissionRule.NONE;
  }

  private static boolean isManager(SwarmView view, NodeId id) {
    return view.node(id).filter(ManagerRules::isManager).isPresent();
  }

  private static boolean isManager(Versioned<Node> node) {
    return NodeRole.MANAGER.is(node.value().spec().role());
  }

  private static Optional<Rejection> checkDemotion(SwarmView view, NodeId id, Quorum quorum) {
    if (!isManager(view, id)) {
      return Optional.empty();
    }
    if (view.nodes().values().stream().filter(ManagerRules::isManager).count() <= 1) {
      return Optional.of(new LastManager());
    }
    // A node that was just demoted is still a member of the Raft group, but must not count.
    // isHeldBy(): whether a majority of the managers that pass the test are responding.
    boolean keepsQuorum =
        quorum.isHeldBy(
            each -> !each.equals(id) && view.node(each).map(ManagerRules::isManager).orElse(true));
    return keepsQuorum ? Optional.empty() : Optional.of(new QuorumLoss());
  }
}
