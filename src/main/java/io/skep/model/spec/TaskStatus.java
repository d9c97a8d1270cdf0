package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.json.DockerJson;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The last observed status of a task. The constants are values of its message or error.
 *
 * @param ending what terminated a failed task's container; null if its program exited on its own,
 *     or if the agent's release does not report it. Docker's API does not show it.
 */
@DockerJson
public record TaskStatus(
    @Nullable Instant timestamp,
    @Nullable TaskState state,
    @Nullable String message,
    @Nullable String err,
    @Nullable ContainerStatus containerStatus,
    @JsonInclude @Nullable PortStatus portStatus,
    @Nullable Ending ending) {
  /** The message of a task that was cut short from outside. Its state says what happened. */
  public static final String INTERRUPTED = "interrupted";

  /** The error prefix while the node cannot connect the task to its networks. */
  public static final String AWAITS_NETWORKS = "the container's networks are not ready: ";

  /** The error prefix while the node cannot store the task's state, and so does not start it. */
  public static final String AWAITS_DISK = "waiting for the node's disk: ";

  /** The error prefix while the node cannot find the files of one of the task's volumes. */
  public static final String AWAITS_DATA = "waiting for its data: ";

  /** The error prefix while another container runs the same program on one of its volumes. */
  public static final String VOLUME_BUSY_PREFIX = "waiting for the other writer ";

  /** Part of the error by which Skep 0.4.0 reports that a volume was moved to another host. */
  private static final String DATA_MOVED = ", which has moved from this host to ";

  /** The message of a task rejected because its node no longer meets its constraints. */
  public static final String EVICTED = "task rejected by constraint enforcer";

  /** The message of a task rejected because its cluster volume is being drained. */
  public static final String VOLUME_DRAINED = "task rejected by volume enforcer";

  /** The message of a task rejected because its node could not get a cluster volume. */
  public static final String NO_VOLUME = "cluster volume not available on the node";

  /**
   * The error of a pending task that fits on the node with its data only if the task it replaces
   * stops. That task then stops first, whatever the update order.
   */
  public static final String NEEDS_RESOURCES =
      "waiting for the previous task to make room beside its data";

  /** The error after a failed health check. The task gets no new connections, and will stop. */
  public static final String UNHEALTHY = "dockerexec: unhealthy container";

  /**
   * The error of a task in state running whose container's process is gone, while neither Docker
   * nor Skep can report how it exited. It gets no connections, and does not count as running.
   */
  public static final String CONTAINER_ENDED =
      "its container has ended; waiting for the node's engine and daemon to report how";

  /** The error of an unhealthy task with Compose semantics, which keeps running. */
  public static final String HEALTH_CHECK_FAILS = "its health check fails";

  /** The error of a task with Compose semantics that a user stopped, and that stays stopped. */
  public static final String STOPPED_BY_USER = "its container was stopped; docker start resumes it";

  /** Starts a final remark in the message if a Compose-style task did not reuse its container. */
  public static final String NEW_CONTAINER = "in a new container, as ";

  public TaskStatus(
      @Nullable Instant timestamp,
      @Nullable TaskState state,
      @Nullable String message,
      @Nullable String err,
      @Nullable ContainerStatus containerStatus,
      @Nullable PortStatus portStatus) {
    this(timestamp, state, message, err, containerStatus, portStatus, null);
  }

  /** Whether the task is running and healthy, and its container is still up. */
  public boolean runsHealthily() {
    return state == TaskState.RUNNING
        && !isUnhealthy()
        && !failsHealthCheck()
        && !hasContainerEndedError()
        && !wasStoppedByUser();
  }

  public boolean failsHealthCheck() {
    return HEALTH_CHECK_FAILS.equals(err);
  }

  public boolean hasContainerEndedError() {
    return state == TaskState.RUNNING && CONTAINER_ENDED.equals(err);
  }

  public boolean wasStoppedByUser() {
    return state != null && !state.isTerminal() && STOPPED_BY_USER.equals(err);
  }

  /** Returns the remark from {@link #NEW_CONTAINER} to its closing parenthesis, or "". */
  public String newContainerRemark() {
    return message == null || !message.contains(NEW_CONTAINER)
        ? ""
        : message.substring(message.indexOf(NEW_CONTAINER), message.length() - 1);
  }

  public TaskStatus withError(Instant time, @Nullable String error) {
    return new TaskStatus(time, state, message, error, containerStatus, portStatus, ending);
  }

  /** Whether the error is {@link #UNHEALTHY}, perhaps followed by why stopping is slow. */
  @JsonIgnore
  public boolean isUnhealthy() {
    return err != null && err.startsWith(UNHEALTHY);
  }

  /** Whether the error only says what the task is waiting for, which is not a failure. */
  @JsonIgnore
  public boolean isWaiting() {
    return err != null && err.startsWith("waiting for ");
  }

  public boolean awaitsDisk() {
    return err != null && err.startsWith(AWAITS_DISK);
  }

  /** Returns the error, with the cause where Docker's text has only an exit code; null if none. */
  public @Nullable String explainedError() {
    if (err == null) {
      return null;
    }
    if (err.endsWith(UNHEALTHY)) {
      return "unhealthy container: its health check failed";
    }
    if (ending == null) {
      return err;
    }
    return switch (ending.kind()) {
      case OUT_OF_MEMORY ->
          ending.memoryLimit() == null
              ? "out of memory on its node, with no limit of its own"
              : "out of memory at its limit of " + (ending.memoryLimit() >> 20) + " MiB";
      case KILLED -> "its container was killed: " + err;
      case STOPPED, REMOVED, ENGINE_STOPPED, UNHEALTHY, UNKNOWN -> err;
    };
  }

  /** Whether the task's data is missing from its host, so that it waits for an operator. */
  public boolean hasMissingData() {
    return err != null && (err.startsWith(AWAITS_DATA) || err.contains(DATA_MOVED));
  }

  public boolean hasContainerId() {
    return !containerId().isEmpty();
  }

  /** Returns the ID of the task's container; empty if it has none. */
  public String containerId() {
    String id = containerStatus == null ? null : containerStatus.containerId();
    return id == null ? "" : id;
  }

  /** Whether the task's container runs, or did until a user stopped it. */
  public boolean hasStartedContainer() {
    return pid() != 0 || wasStoppedByUser();
  }

  /** Returns the PID of the container's main process; 0 if it is not running. */
  public long pid() {
    return containerStatus == null ? 0 : containerStatus.pid();
  }

  public TaskStatus withEnding(@Nullable Ending newEnding) {
    return new TaskStatus(timestamp, state, message, err, containerStatus, portStatus, newEnding);
  }
}
