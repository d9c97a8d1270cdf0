package io.skep.entity.node;

import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands to a node. */
public sealed interface NodeCommand {
  /** Adds a node to the swarm, with what is known of it so far. */
  record JoinNode(
      NodeSpec spec,
      @Nullable NodeDescription description,
      NodeStatus status,
      @Nullable ManagerStatus managerStatus)
      implements NodeCommand {}

  /** Sets the description that the node's agent has sent. */
  record DescribeNode(NodeDescription description) implements NodeCommand {}

  /** Sets the observed status of the node. A status without an address keeps the node's. */
  record SetNodeStatus(NodeStatus status) implements NodeCommand {}

  /** Sets the address that the node advertises, and keeps the rest of its status. */
  record SetNodeAddress(String address) implements NodeCommand {}

  /** Sets the status of the node in the Raft group; null for a worker. */
  record SetManagerStatus(@Nullable ManagerStatus managerStatus) implements NodeCommand {}

  /** Replaces the spec, if the node still has the {@link Node#revision} that the client saw. */
  record UpdateNode(NodeSpec spec, long expectedRevision) implements NodeCommand {}

  /** Records that the node has repaired network settings that were changed outside Skep. */
  record ReportNetworkRepairs(List<String> repairs) implements NodeCommand {
    public ReportNetworkRepairs {
      repairs = List.copyOf(repairs);
    }
  }

  /** Replaces the node's conditions: its reported problems, such as a full disk. */
  record SetNodeConditions(List<NodeCondition> conditions) implements NodeCommand {
    public SetNodeConditions {
      conditions = List.copyOf(conditions);
    }
  }

  /** Removes the node; it must be down unless {@code force} is set. */
  record RemoveNode(boolean force) implements NodeCommand {}
}
