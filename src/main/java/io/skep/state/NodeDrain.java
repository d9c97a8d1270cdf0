package io.skep.state;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.DrainDeadline;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The grace period in which the tasks of a drained node are moved off it gradually. At the deadline
 * ({@link Instant#MAX} for never), all remaining tasks are stopped.
 */
public record NodeDrain(Instant since, Instant deadline) {
  /** Returns the drain of a node; empty if the node is not set to drain. */
  public static Optional<NodeDrain> of(SwarmView view, @Nullable NodeId id) {
    Versioned<Node> node = id == null ? null : view.nodes().get(id);
    Instant since = node == null ? null : node.value().drainedAt();
    if (node == null || since == null) {
      return Optional.empty();
    }
    // Draining a swarm's only node is meant to stop its tasks, so there is no grace period.
    Instant defaultDeadline = view.nodes().size() == 1 ? since : since.plus(DrainDeadline.DEFAULT);
    return Optional.of(
        new NodeDrain(since, DrainDeadline.of(node.value().spec(), since).orElse(defaultDeadline)));
  }

  /** Whether all tasks stop at once, as in Docker Swarm. */
  public boolean isImmediate() {
    return deadline.equals(since);
  }

  /** Whether the grace period has ended. An immediate drain does not depend on any clock. */
  public boolean isOver(Instant now) {
    return isImmediate() || !now.isBefore(deadline);
  }

  /** Whether the drain has a grace period, and that period has ended at the given time. */
  public boolean isOverdue(Instant time) {
    return !isImmediate() && isOver(time);
  }

  public Optional<Instant> finiteDeadline() {
    return Optional.of(deadline).filter(time -> !time.equals(Instant.MAX));
  }
}
