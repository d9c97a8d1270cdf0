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

/** Queries on the runs of a job. Each revision of a job's service is one run. */
public final class JobRuns {
  private JobRuns() {}

  /** Whether a task of the job is pending, running or stopping, or is about to be created. */
  public static boolean isInProgress(SwarmView view, ServiceId id, Instant now, Limits limits) {
    Versioned<Service> entry = view.services().get(id);
    if (entry == null) {
      return false;
    }
    ServiceContext job =
        new ServiceContext(
            view, id, entry, now, () -> ServiceContext.DRY_RUN_TASK_ID, limits, new Plan.Builder());
    if (view.tasksOf(id).stream()
        .map(task -> new SlotTask(task, view.task(task).orElseThrow()))
        .anyMatch(task -> !job.hasStopped(task))) {
      return true;
    }
    var _ = ServicePlanner.planAllSlots(job); // a dry run, which only fills job.plan()
    Plan plan = job.plan().build();
    return plan.wakeAt() != null || plan.commands().stream().anyMatch(PlannedCommand::creates);
  }

  /**
   * Whether the task belongs to an earlier run that a user's run has since superseded. A client
   * that waits for its run must not see such tasks, but must still see the tasks of its own run
   * after the schedule has started later runs.
   */
  public static boolean isSuperseded(Service service, Task task) {
    Automatic lastAutomatic = service.automation().automatic();
    // since() is the first revision of the current series of scheduled runs.
    long lastUserRevision =
        lastAutomatic != null && lastAutomatic.kind() == Automatic.Kind.RUN
            ? lastAutomatic.since() - 1
            : service.revision();
    return Schedule.isSetOn(service.spec()) && task.revision() < lastUserRevision;
  }
}
