package io.skep.entity.node;

import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Events of a node. */
public sealed interface NodeEvent {
  record NodeJoined(
      NodeSpec spec,
      @Nullable NodeDescription description,
      NodeStatus status,
      @Nullable ManagerStatus managerStatus)
      implements NodeEvent {}

  record NodeDescribed(NodeDescription description) implements NodeEvent {}

  record NodeStatusChanged(NodeStatus status) implements NodeEvent {}

  /** The status of the node in the Raft group changed; null for a worker. */
  record ManagerStatusChanged(@Nullable ManagerStatus managerStatus) implements NodeEvent {}

  /** A user changed the spec. */
  record NodeUpdated(NodeSpec spec) implements NodeEvent {}

  /** The node repaired network settings that were changed outside Skep; describes each problem. */
  record NetworksRepaired(List<String> repairs) implements NodeEvent {
    public NetworksRepaired {
      repairs = List.copyOf(repairs);
    }
  }

  /** A node's problem, such as a full disk, began, changed or ended. Lists all current ones. */
  record NodeConditionsChanged(List<NodeCondition> conditions) implements NodeEvent {
    public NodeConditionsChanged {
      conditions = List.copyOf(conditions);
    }
  }

  record NodeRemoved() implements NodeEvent {}
}
