package io.skep.orchestrator.volume;

import io.skep.entity.task.TaskCommand;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.volume.VolumeContext.VolumeTask;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the commands for one cluster volume and its users (the tasks that mount it), and when to
 * plan again. A {@code cause} is the log index of the event behind a command. Not thread-safe.
 */
final class VolumePlanBuilder {
  /** Long enough to schedule a replacement task, or to move a volume when nothing fails. */
  static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

  private final Instant now;
  private final List<PlannedCommand> commands = new ArrayList<>();
  private final Set<TaskId> ended = new HashSet<>();
  private @Nullable Instant wakeAt;

  VolumePlanBuilder(Instant now) {
    this.now = now;
  }

  Instant now() {
    return now;
  }

  Plan build() {
    return new Plan(commands, wakeAt);
  }

  boolean endsTask(TaskId task) {
    return ended.contains(task);
  }

  /** Stops a task in a way that does not count against its restart policy. */
  void stopTask(VolumeTask user, String error, long cause) {
    if (ended.add(user.id())) {
      setStatus(user, TaskState.SHUTDOWN, TaskStatus.INTERRUPTED, error, cause);
    }
  }

  void reject(VolumeTask user, String message, String error, long cause) {
    if (ended.add(user.id())) {
      setStatus(user, TaskState.REJECTED, message, error, cause);
    }
  }

  void setStatus(
      VolumeTask user, TaskState state, @Nullable String message, String error, long cause) {
    TaskStatus before = user.task().status();
    TaskStatus status =
        new TaskStatus(now, state, message, error, before.containerStatus(), before.portStatus());
    commands.add(
        new PlannedCommand.ToTask(user.id(), new TaskCommand.SetTaskStatus(status), cause));
  }

  void add(VolumeContext context, VolumeCommand command, long cause) {
    commands.add(new PlannedCommand.ToVolume(context.id(), command, cause));
  }

  /** Whether the time has been reached. If not, schedules another plan for that time. */
  boolean isDueOrWakeAt(Instant time) {
    if (now.isBefore(time) && (wakeAt == null || time.isBefore(wakeAt))) {
      wakeAt = time;
    }
    return !now.isBefore(time);
  }
}
