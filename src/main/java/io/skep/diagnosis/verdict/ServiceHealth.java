package io.skep.diagnosis.verdict;

import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskStatus;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The health verdict and task counts of a service, for the CLI, the metrics and the dashboard.
 *
 * @param running how many slots have a running task
 * @param desired how many should; for a job, how many tasks should complete
 * @param validUntil when the verdict may change without an event; {@link Instant#MAX} if never
 */
public record ServiceHealth(
    HealthVerdict verdict, long running, long desired, long completed, Instant validUntil) {
  /** Evaluates an existing service by its tasks and by the faults of its local volumes. */
  public static ServiceHealth of(SwarmView view, ServiceId id, Instant now) {
    ServiceHealth tasks = ofTasks(view, id, now);
    List<DataFault> faults = DataFault.of(view, view.service(id).orElseThrow().value().name());
    if (faults.isEmpty()) {
      return tasks;
    }
    HealthVerdict byTasks = tasks.verdict();
    DataFault worst = faults.getFirst();
    HealthVerdict verdict =
        new HealthVerdict(
            byTasks.state() == HealthVerdict.State.FAILING
                ? byTasks.state()
                : HealthVerdict.State.DEGRADED,
            worst.code(),
            worst.reason()
                + (faults.size() > 1 ? " (and " + (faults.size() - 1) + " more)" : "")
                + (byTasks.reason().contains(TaskStatus.AWAITS_DATA)
                    ? ""
                    : "; " + byTasks.reason()),
            byTasks.task());
    return new ServiceHealth(
        verdict, tasks.running(), tasks.desired(), tasks.completed(), tasks.validUntil());
  }

  public static ServiceHealth ofTasks(SwarmView view, ServiceId id, Instant now) {
    return new ServiceEvaluator(view, id, now).evaluate();
  }

  /** Returns the fault of the slot whose current task this is; else empty. */
  public static Optional<HealthVerdict> faultOfSlot(
      SwarmView view, ServiceId id, TaskId task, Instant now) {
    return new ServiceEvaluator(view, id, now).faultOfSlot(task);
  }
}
