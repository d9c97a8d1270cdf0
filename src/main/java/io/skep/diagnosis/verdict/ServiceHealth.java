package io.skep.diagnosis.verdict;

import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.SwarmView;
import java.time.Instant;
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
    return new ServiceJudge(view, id, now).judge();
  }

  /** Returns the fault of a slot; empty if it has none, or if this is not its present task. */
  public static Optional<HealthVerdict> faultOfSlot(
      SwarmView view, ServiceId id, TaskId task, Instant now) {
    return new ServiceJudge(view, id, now).faultOfSlot(task);
  }
}
