package io.skep.state;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.DrainDeadline;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The time in which the tasks of a drained node leave it at their own pace.
 *
 * @param deadline when all that are left are stopped; {@link Instant#MAX} for never
 */
public record NodeDrain(Instant since, Instant deadline) {
  /** Returns the drain of a node; empty if it is not drained. */
  public static Optional<NodeDrain> of(SwarmView view, @Nullable NodeId id) {
    Versioned<Node> node = id == null ? null : view.nodes().get(id);
    Instant since = node == null ? null : node.value().drainedAt();
    if (node == null || since == null) {
      return Optional.empty();
    }
    // Whoever drains a swarm's only node wants its tasks to stop.
    Instant usual = view.nodes().size() == 1 ? since : since.plus(DrainDeadline.DEFAULT);
    return Optional.of(
        new NodeDrain(since, DrainDeadline.of(node.value().spec(), since).orElse(usual)));
  }

  /** Whether all tasks stop at once, as in Docker Swarm. */
  public boolean isImmediate() {
    return deadline.equals(since);
  }

  /** Whether the wait has ended. An immediate drain does not depend on anyone's clock. */
  public boolean isOver(Instant now) {
    return isImmediate() || !now.isBefore(deadline);
  }

  /** Whether there was a time to leave, and this moment is too late for it. */
  public boolean isOverdue(Instant time) {
    return !isImmediate() && isOver(time);
  }

  /** Returns the deadline, if there is one. */
  public Optional<Instant> end() {
    return Optional.of(deadline).filter(time -> !time.equals(Instant.MAX));
  }
}
