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
 * In a what-if replay (a simulation of the past), plans the runs of scheduled jobs whose specs the
 * user has changed. Recorded runs cannot be reused, as the schedule may have changed too.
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
  public Set<ServiceId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
    return changed.isEmpty() ? Set.of() : onlyChanged(cron.affectedKeys(before, after, event));
  }

  /** Returns none, because the event that changes a job's spec triggers its first plan. */
  @Override
  public Set<ServiceId> allKeys(SwarmView view) {
    return Set.of();
  }

  private Set<ServiceId> onlyChanged(Set<ServiceId> ids) {
    return ids.stream().filter(changed::contains).collect(Collectors.toSet());
  }
}
