package io.skep.whatif;

import io.skep.automation.CronPlanner;
import io.skep.model.ServiceId;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.Planner;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plans the runs of the jobs that have another spec in the question. Their recorded runs are of no
 * use, as the schedule may be another one too.
 */
record ChangedSchedules(CronPlanner cron, Set<ServiceId> changed) implements Planner<ServiceId> {
  @Override
  public String name() {
    return cron.name();
  }

  @Override
  public Plan plan(SwarmView view, ServiceId id, Instant now) {
    return cron.plan(view, id, now);
  }

  @Override
  public Set<ServiceId> touched(SwarmView before, SwarmView after, LoggedEvent event) {
    return changed.isEmpty() ? Set.of() : only(cron.touched(before, after, event));
  }

  /** Returns none: the event that gives a job its other spec calls for its first plan. */
  @Override
  public Set<ServiceId> all(SwarmView view) {
    return Set.of();
  }

  private Set<ServiceId> only(Set<ServiceId> ids) {
    return ids.stream().filter(changed::contains).collect(Collectors.toSet());
  }
}
