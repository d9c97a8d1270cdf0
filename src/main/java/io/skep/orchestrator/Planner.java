package io.skep.orchestrator;

import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Set;

/**
 * Plans the commands that bring one object at a time, identified by K, to its desired state. A
 * {@link SwarmView} is an immutable snapshot of the swarm's state.
 */
public interface Planner<K> {
  /** Returns the name of this component, which is recorded as the issuer of its commands. */
  String name();

  /** Plans for one object. The result depends only on the arguments, except for new task IDs. */
  Plan plan(SwarmView view, K key, Instant now);

  /** Returns a number that changes with the object's desired state, which aborts a long plan. */
  default long revision(SwarmView view, K key) {
    return 0;
  }

  /** Returns the objects whose plans may change with this event. */
  Set<K> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event);

  /** Returns all objects that may need a plan. */
  Set<K> allKeys(SwarmView view);
}
