package io.skep.agent.container;

import io.skep.agent.engine.ContainerView;
import io.skep.model.image.PullFailure;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates task statuses with the same messages as Docker Swarm. */
public final class TaskStatuses {
  private static final PortStatus NO_PORTS = new PortStatus(null);
  private static final ContainerStatus NO_CONTAINER = new ContainerStatus("", 0, 0);

  private final InstantSource clock;

  TaskStatuses(InstantSource clock) {
    this.clock = clock;
  }

  /** The task entered a state that needs no work on its container, which may not exist yet. */
  public TaskStatus entered(TaskState state, String message, @Nullable ContainerStatus container) {
    return status(state, message, null, container);
  }

  /** The container is created; clients get its ID. {@code suffix} is appended to the message. */
  TaskStatus prepared(String container, String suffix) {
    return status(TaskState.READY, "prepared" + suffix, null, new ContainerStatus(container, 0, 0));
  }

  TaskStatus starting(String message, ContainerView container) {
    return status(TaskState.STARTING, message, null, container.status());
  }

  /** The container runs; {@code suffix} extends the message, such as with unsupported features. */
  TaskStatus running(ContainerView container, String suffix) {
    List<PortConfig> ports = container.hostPorts();
    return new TaskStatus(
        clock.instant(),
        TaskState.RUNNING,
        "started" + suffix,
        null,
        container.status(),
        ports.isEmpty() ? NO_PORTS : new PortStatus(ports));
  }

  /** Returns the same state with the reason for the wait as its error. */
  public TaskStatus waiting(TaskStatus current, String reason) {
    return current.withError(clock.instant(), reason);
  }

  /** Adds the pull error to a status that only says that the image is missing. */
  public TaskStatus afterFailedPull(TaskStatus status, String image, String pullError) {
    String error = status.err();
    return status.state() == TaskState.REJECTED
            && error != null
            && error.toLowerCase(Locale.ROOT).contains("no such image")
        ? waiting(status, PullFailure.taskError(image, error, WaitMessages.toSingleLine(pullError)))
        : status;
  }

  TaskStatus complete(ContainerView container) {
    return status(TaskState.COMPLETE, "finished", null, container.status());
  }

  TaskStatus shutdown(Optional<ContainerView> container) {
    return status(
        TaskState.SHUTDOWN, "shutdown", null, container.map(ContainerView::status).orElse(null));
  }

  /** The task can never run; {@code message} names the step that failed. */
  public TaskStatus rejected(String message, String error) {
    return status(TaskState.REJECTED, message, error, NO_CONTAINER);
  }

  /** The task can never run, because its spec is not valid on any engine. */
  public TaskStatus invalidSpec(String error) {
    return status(TaskState.REJECTED, "resolving controller failed", error, null);
  }

  TaskStatus failed(@Nullable String message, String error, Optional<ContainerView> container) {
    return status(
        TaskState.FAILED,
        message,
        error,
        container.map(ContainerView::status).orElse(NO_CONTAINER));
  }

  /** A user, or an engine or host shutdown, stopped the container: a failure with any exit code. */
  TaskStatus interrupted(ContainerView container) {
    long code = container.exitCode();
    String message = code == 0 ? "task: ended from outside" : exitMessage(code, "");
    return status(TaskState.FAILED, TaskStatus.INTERRUPTED, message, container.status());
  }

  static String exitMessage(long code, String cause) {
    String message = "task: non-zero exit (" + code + ")";
    return cause.isEmpty() ? message : message + ": " + cause;
  }

  private TaskStatus status(
      TaskState state,
      @Nullable String message,
      @Nullable String error,
      @Nullable ContainerStatus container) {
    return new TaskStatus(clock.instant(), state, message, error, container, NO_PORTS);
  }
}
