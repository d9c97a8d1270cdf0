package io.skep.audit.history;

import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.state.LoggedEvent;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells the updates that leave a service as it is. Each {@code docker stack deploy} sends one for
 * every service that it does not change, so they must not be taken for causes.
 */
public final class RepeatedSpecs {
  /** How many of a service's latest events are searched. */
  private static final int READ = 1_000;

  private RepeatedSpecs() {}

  /** Whether going from one spec to the other does nothing; the same spec runs a job again. */
  public static boolean repeats(@Nullable ServiceSpec before, ServiceSpec after) {
    return after.equals(before) && !after.runsToCompletion();
  }

  /** Whether both have the same tasks, apart from a restart by {@code --force}. */
  static boolean sameTasks(ServiceSpec one, ServiceSpec other) {
    return unforced(one.taskTemplate()).equals(unforced(other.taskTemplate()));
  }

  /** Returns a task's spec without its count of restarts by {@code --force}. */
  public static Optional<TaskSpec> unforced(@Nullable TaskSpec spec) {
    return Optional.ofNullable(spec).map(each -> each.withForceUpdate(0));
  }

  /** Returns the spec that an event gives to its service; empty if it gives none. */
  public static Optional<ServiceSpec> specOf(Object event) {
    return Optional.ofNullable(
        switch (event) {
          case ServiceCreated it -> it.spec();
          case ServiceUpdated it -> it.spec();
          case ServiceRolledBack it -> it.spec();
          default -> null;
        });
  }

  /**
   * Returns the event that brought the spec which this one repeats; empty if it repeats none.
   *
   * @param ofTasks whether only the spec of the tasks counts, which a scaling or a restart repeats
   *     too
   */
  static Optional<LoggedEvent> origin(EventHistory history, LoggedEvent event, boolean ofTasks) {
    ServiceSpec spec = specOf(event.recorded().event()).orElse(null);
    if (spec == null || spec.runsToCompletion()) {
      return Optional.empty();
    }
    EntityEvents events = history.eventsOf(event.persistenceId());
    return events
        .backFrom(
            events.last(),
            Math.max(1, events.last() - READ),
            stored ->
                Optional.of(stored)
                    .filter(each -> each.index() < event.index())
                    .map(LoggedEvents::of)
                    .filter(each -> specOf(each.recorded().event()).isPresent()))
        .takeWhile(
            each -> {
              ServiceSpec earlier = specOf(each.recorded().event()).orElseThrow();
              return ofTasks ? sameTasks(earlier, spec) : earlier.equals(spec);
            })
        .reduce((later, earlier) -> earlier);
  }
}
