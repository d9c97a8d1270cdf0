package io.skep.entity.node;

import io.skep.entity.Decider;
import io.skep.entity.node.NodeCommand.DescribeNode;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeCommand.RemoveNode;
import io.skep.entity.node.NodeCommand.ReportNetworkRepairs;
import io.skep.entity.node.NodeCommand.SetManagerStatus;
import io.skep.entity.node.NodeCommand.SetNodeAddress;
import io.skep.entity.node.NodeCommand.SetNodeConditions;
import io.skep.entity.node.NodeCommand.SetNodeStatus;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.node.NodeEvent.ManagerStatusChanged;
import io.skep.entity.node.NodeEvent.NetworksRepaired;
import io.skep.entity.node.NodeEvent.NodeConditionsChanged;
import io.skep.entity.node.NodeEvent.NodeDescribed;
import io.skep.entity.node.NodeEvent.NodeJoined;
import io.skep.entity.node.NodeEvent.NodeRemoved;
import io.skep.entity.node.NodeEvent.NodeStatusChanged;
import io.skep.entity.node.NodeEvent.NodeUpdated;
import io.skep.entity.node.NodeRejection.IsManager;
import io.skep.entity.node.NodeRejection.NotDown;
import io.skep.entity.node.NodeRejection.StillRaftMember;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.ObjectRejection.OutOfSequence;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.node.Availability;
import io.skep.model.spec.node.NodeRole;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Turns a node's commands into events, and applies the events. Whether the managers keep their
 * quorum without the node is checked earlier, before a command gets here.
 */
public record NodeDecider(String id) implements Decider<NodeCommand, NodeEvent, Node> {
  @Override
  public Decision<NodeEvent> decide(@Nullable Node state, NodeCommand command) {
    if (state == null) {
      return command instanceof JoinNode join
          ? Decision.accept(
              new NodeJoined(join.spec(), join.description(), join.status(), join.managerStatus()))
          : Decision.refuse(new NotFound(EntityKind.NODE, id));
    }
    if (state.removed()) {
      return Decision.refuse(new NotFound(EntityKind.NODE, id));
    }
    return switch (command) {
      case JoinNode join -> Decision.noChange();
      case DescribeNode describe ->
          acceptIfChanged(
              describe.description(),
              state.description(),
              new NodeDescribed(describe.description()));
      case SetNodeStatus set -> setStatus(state, set.status(), set.status().address());
      case SetNodeAddress set -> setStatus(state, state.status(), set.address());
      case SetManagerStatus set ->
          acceptIfChanged(
              set.managerStatus(),
              state.managerStatus(),
              new ManagerStatusChanged(set.managerStatus()));
      case UpdateNode update ->
          update.expectedRevision() == state.revision()
              ? Decision.accept(new NodeUpdated(DrainDeadline.withoutStaleDeadline(update.spec())))
              : Decision.refuse(new OutOfSequence());
      case ReportNetworkRepairs report -> Decision.accept(new NetworksRepaired(report.repairs()));
      case SetNodeConditions set -> // compares them without their start times
          acceptIfChanged(
              set.conditions(),
              state.conditions().stream().map(each -> each.withSince(null)).toList(),
              new NodeConditionsChanged(set.conditions()));
      case RemoveNode remove -> remove(state, remove.force());
    };
  }

  private static Decision<NodeEvent> setStatus(
      Node node, NodeStatus status, @Nullable String address) {
    NodeStatus next =
        new NodeStatus(
            status.state(), status.message(), address == null ? node.status().address() : address);
    return acceptIfChanged(next, node.status(), new NodeStatusChanged(next));
  }

  private static Decision<NodeEvent> acceptIfChanged(
      @Nullable Object desired, @Nullable Object current, NodeEvent event) {
    return Objects.equals(desired, current) ? Decision.noChange() : Decision.accept(event);
  }

  private Decision<NodeEvent> remove(Node state, boolean force) {
    if (state.managerStatus() != null) {
      return Decision.refuse(
          NodeRole.MANAGER.is(state.spec().role()) ? new IsManager(id) : new StillRaftMember(id));
    }
    return !force && !state.isDown() && !state.isLeaving()
        ? Decision.refuse(new NotDown(id))
        : Decision.accept(new NodeRemoved());
  }

  @Override
  public Node apply(@Nullable Node state, NodeEvent event, Meta meta) {
    if (state == null) {
      return initialState(event, meta);
    }
    Instant now = meta.time();
    return switch (event) {
      case NodeJoined again -> state;
      case NodeDescribed e -> state.withDescription(e.description(), now);
      case NodeStatusChanged e -> state.withStatus(e.status(), now);
      case ManagerStatusChanged e -> state.withManagerStatus(e.managerStatus(), now);
      case NodeUpdated e -> state.withSpec(e.spec(), now);
      case NetworksRepaired e -> state;
      case NodeConditionsChanged e -> state.withConditions(e.conditions(), now);
      case NodeRemoved e -> state.markRemoved(now);
    };
  }

  private Node initialState(NodeEvent event, Meta meta) {
    if (!(event instanceof NodeJoined joined)) {
      throw new IllegalStateException("node " + id + ": starts with " + event);
    }
    return new Node(
        joined.spec(),
        joined.description(),
        joined.status(),
        joined.managerStatus(),
        1, // the first revision
        meta.time(),
        meta.time(),
        Availability.DRAIN.is(joined.spec().availability()) ? meta.time() : null,
        false,
        List.of());
  }
}
