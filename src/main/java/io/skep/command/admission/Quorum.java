package io.skep.command.admission;

import io.skep.model.NodeId;
import java.util.function.Predicate;

/** Reports whether managers respond. Only the leader knows this; it is not part of any event. */
@FunctionalInterface
public interface Quorum {
  /** Whether a majority of the managers selected by the predicate are responding. */
  boolean isHeldBy(Predicate<NodeId> managers);
}
