package io.skep.diagnosis.verdict;

import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskStatus;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The verdict of a service, with its numbers. This is the one rule behind the command line, the
 * metrics and the dashboard.
 *
 * @param running how many slots have a task that runs
 * @param desired how many should; for a job, how many tasks should complete
 * @param until when the verdict may change without an event; {@link Instant#MAX} if never
 */
public record ServiceHealth(
    HealthVerdict verdict, long running, long desired, long completed, Instant until) {
  /** Judges a service, which the view must have. */
  public static ServiceHealth of(SwarmView view, ServiceId id, Instant now) {
    ServiceHealth tasks = ofTasks(view, id, now);
    List<DataFault> faults = DataFault.of(view, view.service(id).orElseThrow().value().name());
    if (faults.isEmpty()) {
      return tasks;
    }
    HealthVerdict was = tasks.verdict();
    DataFault worst = faults.getFirst();
    HealthVerdict verdict =
        new HealthVerdict(
            was.state() == HealthVerdict.State.FAILING ? was.state() : HealthVerdict.State.DEGRADED,
            worst.code(),
            worst.reason()
                + (faults.size() > 1 ? " (and " + (faults.size() - 1) + " more)" : "")
                + (was.reason().contains(TaskStatus.AWAITS_DATA) ? "" : "; " + was.reason()),
            was.task());
    return new ServiceHealth(
        verdict, tasks.running(), tasks.desired(), tasks.completed(), tasks.until());
  }

  /** Judges a service by its tasks alone, whatever has happened to its data before. */
  public static ServiceHealth ofTasks(SwarmView view, ServiceId id, Instant now) {
    return new ServiceJudge(view, id, now).judge();
  }

  /** Returns the fault of a slot; empty if it has none, or if this is not its present task. */
  public static Optional<HealthVerdict> faultOfSlot(
      SwarmView view, ServiceId id, TaskId task, Instant now) {
    return new ServiceJudge(view, id, now).faultOfSlot(task);
  }
}
