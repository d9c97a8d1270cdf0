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
 * Detects no-op service updates. Each {@code docker stack deploy} sends one for every unchanged
 * service, and they must not be reported as the cause of a problem.
 */
public final class RepeatedSpecs {
  private static final int MAX_EVENTS_READ = 1_000;

  private RepeatedSpecs() {}

  /** Whether the update is a no-op. For a job it never is, because the same spec runs it again. */
  public static boolean isNoOp(@Nullable ServiceSpec before, ServiceSpec after) {
    return after.equals(before) && !after.runsToCompletion();
  }

  static boolean sameTaskSpec(ServiceSpec one, ServiceSpec other) {
    return withoutForceUpdate(one.taskTemplate()).equals(withoutForceUpdate(other.taskTemplate()));
  }

  public static Optional<TaskSpec> withoutForceUpdate(@Nullable TaskSpec spec) {
    return Optional.ofNullable(spec).map(each -> each.withForceUpdate(0));
  }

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
   * Returns the event that introduced the spec which this event repeats; empty if the spec is new.
   * With {@code taskSpecOnly}, scaling and restarts count as repeats too.
   */
  static Optional<LoggedEvent> firstWithSameSpec(
      EventHistory history, LoggedEvent event, boolean taskSpecOnly) {
    ServiceSpec spec = specOf(event.recorded().event()).orElse(null);
    if (spec == null || spec.runsToCompletion()) {
      return Optional.empty();
    }
    EntityEvents events = history.eventsOf(event.persistenceId());
    return events
        .backwardsFrom(
            events.lastSequenceNr(),
            Math.max(1, events.lastSequenceNr() - MAX_EVENTS_READ),
            stored ->
                Optional.of(stored)
                    .filter(each -> each.index() < event.index())
                    .map(LoggedEvents::of)
                    .filter(each -> specOf(each.recorded().event()).isPresent()))
        .takeWhile(
            each -> {
              ServiceSpec earlier = specOf(each.recorded().event()).orElseThrow();
              return taskSpecOnly ? sameTaskSpec(earlier, spec) : earlier.equals(spec);
            })
        .reduce((later, earlier) -> earlier);
  }
}
