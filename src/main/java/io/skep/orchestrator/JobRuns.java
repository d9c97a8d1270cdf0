package io.skep.orchestrator;

import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.Schedule;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;

/** The runs of a job. Each revision is one. */
public final class JobRuns {
  private JobRuns() {}

  /** Whether a task of the job waits, runs or stops, or the orchestrator is about to create one. */
  public static boolean isUnderWay(SwarmView view, ServiceId id, Instant now, Limits limits) {
    Versioned<Service> entry = view.services().get(id);
    if (entry == null) {
      return false;
    }
    ServiceContext job =
        new ServiceContext(
            view, id, entry, now, () -> ServiceContext.TRIAL, limits, new Plan.Draft());
    if (view.tasksOf(id).stream()
        .map(task -> new SlotTask(task, view.task(task).orElseThrow()))
        .anyMatch(task -> !job.hasStopped(task))) {
      return true;
    }
    var _ = ServicePlanner.draft(job);
    Plan plan = job.draft().done();
    return plan.wakeAt() != null || plan.orders().stream().anyMatch(PlannedCommand::creates);
  }

  /**
   * Whether the task is of a kept run that a user has since replaced with another. A client that
   * waits for its run must not see these, but must see its own after the schedule has gone on.
   */
  public static boolean isSuperseded(Service service, Task task) {
    Automatic last = service.automation().automatic();
    long asked =
        last != null && last.kind() == Automatic.Kind.RUN ? last.since() - 1 : service.revision();
    return Schedule.isAsked(service.spec()) && task.revision() < asked;
  }
}
