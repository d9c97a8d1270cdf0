package io.skep.diagnosis.verdict;

import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One run of a job, derived from the tasks that the swarm's state (the view) still has.
 *
 * @param ended null while one of its tasks may still run
 * @param state running, completed, failed, or replaced if a newer run has stopped it
 * @param failed how many of its tasks have failed, including those that were retried
 * @param wanted how many tasks should complete
 * @param error the last failed task's error, or else why the run failed; null if nothing did
 */
public record JobRun(
    long revision,
    Instant started,
    @Nullable Instant ended,
    String state,
    boolean scheduled,
    long completed,
    long failed,
    long wanted,
    @Nullable String error,
    List<TaskId> tasks) {
  /** Returns the current run of a job, which must be in the view. */
  public static JobRun of(SwarmView view, ServiceId id, Instant now) {
    Service job = view.service(id).orElseThrow().value();
    ServiceHealth health = ServiceHealth.ofTasks(view, id, now);
    List<SlotHistory.Entry> entries =
        SlotHistory.of(view, id, task -> task.revision() == job.revision()).stream()
            .flatMap(slot -> slot.tasks().stream())
            .sorted(Comparator.comparingLong(SlotHistory.Entry::createdIndex))
            .toList();
    List<Task> tasks = entries.stream().map(SlotHistory.Entry::task).toList();
    List<Task> failed = tasks.stream().filter(task -> task.hasFailed(job.spec())).toList();
    // IDLE is the health state of a job that has completed.
    String state =
        health.verdict().state() == HealthVerdict.State.IDLE
            ? "completed"
            : health.verdict().code().equals("job-failed")
                    && tasks.stream().noneMatch(Task::isRunnable)
                ? "failed"
                : "running";
    String runError = state.equals("failed") ? health.verdict().reason() : null;
    Automatic automatic = job.automation().automatic();
    return new JobRun(
        job.revision(),
        tasks.stream().map(Task::createdAt).reduce(job.updatedAt(), JobRun::earlier),
        state.equals("running")
            ? null
            : tasks.stream()
                .map(task -> Objects.requireNonNullElse(task.endedAt(), task.updatedAt()))
                .max(Instant::compareTo)
                .orElse(job.updatedAt()),
        state,
        automatic != null && automatic.kind() == Automatic.Kind.RUN,
        health.completed(),
        failed.size(),
        health.desired(),
        failed.isEmpty() ? runError : SlotVerdicts.describeEnd(failed.getLast()),
        entries.stream().map(SlotHistory.Entry::id).toList());
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  /** Marks the run as replaced by a run that began at this time, unless it has ended. */
  public JobRun replacedAt(Instant time) {
    return ended != null
        ? this
        : new JobRun(
            revision,
            started,
            time,
            "replaced",
            scheduled,
            completed,
            failed,
            wanted,
            error,
            tasks);
  }
}
