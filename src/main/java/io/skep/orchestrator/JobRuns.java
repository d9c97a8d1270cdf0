package io.skep.orchestrator;

import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limits;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;

/** The runs of a job. Each revision is one. */
public final class JobRuns {
  private JobRuns() {}

  /** Whether a task of the job runs or waits, or the orchestrator is about to create one. */
  public static boolean isUnderWay(SwarmView view, ServiceId id, Instant now, Limits limits) {
    Versioned<Service> entry = view.services().get(id);
    return entry != null
        && (view.tasksOf(id).stream()
                .flatMap(task -> view.task(task).stream())
                .anyMatch(task -> task.value().isRunnable())
            || new ServicePlanner(() -> ServiceContext.TRIAL, limits)
                .plan(view, id, now).orders().stream().anyMatch(PlannedCommand::creates));
  }
}
