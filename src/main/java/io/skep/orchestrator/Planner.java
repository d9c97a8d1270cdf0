package io.skep.orchestrator;

import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Set;

/**
 * Plans the commands that bring the swarm into its desired state, for one object at a time.
 *
 * @param <K> identifies an object, such as the id of a service
 */
public interface Planner<K> {
  /** Returns the name of this component, for the principal of its commands. */
  String name();

  /**
   * Plans for one object. The result depends only on the arguments, except for the ids of new
   * tasks.
   */
  Plan plan(SwarmView view, K key, Instant now);

  /**
   * Returns a number that changes when the object is asked for something else. A long plan is given
   * up then, and made anew.
   */
  default long revision(SwarmView view, K key) {
    return 0;
  }

  /** Returns the objects whose plans may change with this event. */
  Set<K> touched(SwarmView before, SwarmView after, LoggedEvent event);

  /** Returns all objects that there may be something to plan for. */
  Set<K> all(SwarmView view);
}
