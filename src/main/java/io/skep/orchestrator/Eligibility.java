package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.entity.task.SchedulingRound;
import io.skep.entity.task.TaskEvent;
import io.skep.model.NodeId;
import io.skep.model.constraint.ConstrainedNode;
import io.skep.model.constraint.Constraint;
import io.skep.model.spec.Placement;
import io.skep.scheduler.NodeFacts;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks whether a node meets the placement constraints of a spec. */
public final class Eligibility {
  private Eligibility() {}

  public static boolean meetsConstraints(NodeId id, Node node, @Nullable Placement placement) {
    List<String> constraints = placement == null ? null : placement.constraints();
    if (constraints == null || constraints.isEmpty()) {
      return true;
    }
    ConstrainedNode facts = NodeFacts.forConstraints(id, node);
    return constraints.stream().allMatch(text -> Constraint.parseLenient(text).matches(facts));
  }

  /** Whether the node of a task has changed or gone since the scheduler chose it. */
  static boolean isAssignmentStale(SwarmView view, TaskEvent.TaskAssigned assigned) {
    Versioned<Node> node = view.nodes().get(assigned.nodeId());
    SchedulingRound round = assigned.round();
    // seen() is the log index of the last event that the scheduler knew, index() the node's last.
    return node == null || (round != null && node.index() > round.seen());
  }
}
