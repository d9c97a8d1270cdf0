package io.skep.orchestrator.volume;

import io.skep.entity.task.TaskCommand;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.volume.VolumeScene.User;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects the commands and the wake-up time of one plan for a volume. Not thread-safe. */
final class VolumeDraft {
  /** Long enough to schedule a replacement task, or to move a volume when nothing fails. */
  static final Duration PATIENCE = Duration.ofSeconds(3);

  private final Instant now;
  private final List<PlannedCommand> orders = new ArrayList<>();
  private final Set<TaskId> ended = new HashSet<>();
  private @Nullable Instant wakeAt;

  VolumeDraft(Instant now) {
    this.now = now;
  }

  Instant now() {
    return now;
  }

  Plan done() {
    return new Plan(orders, wakeAt);
  }

  /** Whether this plan already ends the task. */
  boolean ends(TaskId task) {
    return ended.contains(task);
  }

  /** Stops a task in a way that does not count against its restart policy. */
  void interrupt(User user, String error, long cause) {
    if (ended.add(user.id())) {
      settle(user, TaskState.SHUTDOWN, TaskStatus.INTERRUPTED, error, cause);
    }
  }

  void reject(User user, String message, String error, long cause) {
    if (ended.add(user.id())) {
      settle(user, TaskState.REJECTED, message, error, cause);
    }
  }

  void settle(User user, TaskState state, @Nullable String message, String error, long cause) {
    TaskStatus before = user.task().status();
    TaskStatus status =
        new TaskStatus(now, state, message, error, before.containerStatus(), before.portStatus());
    orders.add(
        new PlannedCommand.ToTask(user.id(), new TaskCommand.SettleTaskStatus(status), cause));
  }

  void order(VolumeScene scene, VolumeCommand command, long cause) {
    orders.add(new PlannedCommand.ToVolume(scene.id(), command, cause));
  }

  /** Whether the time has been reached. If not, schedules another plan for that time. */
  boolean hasCome(Instant time) {
    if (now.isBefore(time) && (wakeAt == null || time.isBefore(wakeAt))) {
      wakeAt = time;
    }
    return !now.isBefore(time);
  }
}
