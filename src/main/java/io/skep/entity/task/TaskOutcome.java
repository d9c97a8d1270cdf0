package io.skep.entity.task;

import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import java.util.Objects;

/**
 * How a task has ended. This is the only code that derives it from the stored state and message.
 * Switch over it without a default, so that the compiler flags every use when an outcome is added.
 */
public enum TaskOutcome {
  NOT_ENDED,
  /** Its program exited with 0. */
  COMPLETED,
  /** Its program exited with an error, could not be started, or failed its health check. */
  CRASHED,
  /** Its node could not prepare it, for example because the image is missing. */
  REJECTED,
  /** Its node no longer meets its constraints, or its cluster volume is being drained. */
  EVICTED,
  /** Its container was stopped from outside: by hand, or with the Docker Engine or the host. */
  INTERRUPTED,
  /** The leader ended it before it started, because its node has a problem such as a full disk. */
  WITHDRAWN,
  /** The leader ended it because its cluster volume was removed or is needed elsewhere. */
  VOLUME_LOST,
  /** Its node was removed, or was down for too long. */
  NODE_LOST,
  /** Its node stopped it on request. */
  STOPPED;

  public static TaskOutcome of(TaskStatus status) {
    String message = status.message();
    // This message marks a task that was cut short from outside; the state tells by what.
    boolean interrupted = TaskStatus.INTERRUPTED.equals(message);
    boolean evicted =
        TaskStatus.EVICTED.equals(message) || TaskStatus.VOLUME_DRAINED.equals(message);
    return switch (Objects.requireNonNullElse(status.state(), TaskState.NEW)) {
      case NEW, PENDING, ASSIGNED, ACCEPTED, PREPARING, READY, STARTING, RUNNING -> NOT_ENDED;
      case COMPLETE -> COMPLETED;
      case FAILED -> interrupted ? INTERRUPTED : CRASHED;
      case REJECTED -> interrupted ? WITHDRAWN : evicted ? EVICTED : REJECTED;
      case SHUTDOWN, REMOVE -> interrupted ? VOLUME_LOST : STOPPED;
      case ORPHANED -> NODE_LOST;
    };
  }

  /** Whether the task's own program or spec is at fault, whatever the service expects of it. */
  public boolean isError() {
    return switch (this) {
      case CRASHED, REJECTED -> true;
      case NOT_ENDED, COMPLETED, STOPPED -> false;
      case EVICTED, INTERRUPTED, WITHDRAWN, VOLUME_LOST, NODE_LOST -> false;
    };
  }

  /** Whether its container ended abnormally, so that its last log output may show why. */
  public boolean endedAbnormally() {
    return switch (this) {
      case CRASHED, INTERRUPTED -> true;
      case NOT_ENDED, COMPLETED, REJECTED, EVICTED, WITHDRAWN, VOLUME_LOST, NODE_LOST, STOPPED ->
          false;
    };
  }

  /** Whether a global job has had its run on the task's node, with or without success. */
  public boolean countsAsJobRun() {
    return switch (this) {
      case COMPLETED, CRASHED, REJECTED, EVICTED, INTERRUPTED -> true;
      case NOT_ENDED, WITHDRAWN, VOLUME_LOST, NODE_LOST, STOPPED -> false;
    };
  }
}
