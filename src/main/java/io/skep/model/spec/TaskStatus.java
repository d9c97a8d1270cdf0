package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.json.DockerJson;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The last observed status of a task.
 *
 * @param ending what has ended the container of a failed task; null if its program ended by itself,
 *     or if the agent is of a release that does not tell. Docker's API does not show it.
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
  /**
   * The message of a task that was cut short, and has neither completed nor failed by itself. Its
   * state tells what happened.
   */
  public static final String INTERRUPTED = "interrupted";

  /** How the error of a task begins while its node cannot connect it to its networks. */
  public static final String AWAITS_NETWORKS = "the container's networks are not ready: ";

  /**
   * How the error begins while a task's container is not started, as its state cannot be stored.
   */
  public static final String AWAITS_DISK = "waiting for the node's disk: ";

  /** How it begins on a node that does not find the files of one of the task's volumes. */
  public static final String AWAITS_DATA = "waiting for its data: ";

  /** How it begins while another container runs the same program on one of its volumes. */
  public static final String AWAITS_WRITER = "waiting for the other writer ";

  /** A part of the error by which nodes of 0.4.0 say that a move has taken a volume away. */
  private static final String DATA_MOVED = ", which has moved from this host to ";

  /** The message of a task that was rejected because its node no longer meets its constraints. */
  public static final String EVICTED = "task rejected by constraint enforcer";

  /** The message of a task that was rejected because its cluster volume is being drained. */
  public static final String VOLUME_DRAINED = "task rejected by volume enforcer";

  /** The message of a task that was rejected because its node could not get a cluster volume. */
  public static final String NO_VOLUME = "cluster volume not available on the node";

  /**
   * The error of a pending task that fits on the node with its data only without the running task
   * of its slot. That one then stops first, whatever the order of the update.
   */
  public static final String NEEDS_ROOM =
      "waiting for the previous task to make room beside its data";

  /**
   * The error of a task whose health check has failed. While it still runs with this error, it is
   * about to be stopped, and gets no new connections.
   */
  public static final String UNHEALTHY = "dockerexec: unhealthy container";

  /**
   * The error of a task in state running whose container has no process any more, while no engine
   * or daemon can say how it ended. It gets no connections, and does not count as running.
   */
  public static final String CONTAINER_ENDED =
      "its container has ended; waiting for the node's engine and daemon to report how";

  /** The error of a {@link ComposeService} whose health check fails, which does not stop it. */
  public static final String CHECK_FAILS = "its health check fails";

  /** The error of a {@link ComposeService} whose container stays stopped, as under Compose. */
  public static final String STOPPED_BY_USER = "its container was stopped; docker start resumes it";

  /**
   * How the last remark in the message begins, in parentheses, if a {@link ComposeService} could
   * not be restarted in its container.
   */
  public static final String NEW_CONTAINER = "in a new container, as ";

  /** A status without an ending. */
  public TaskStatus(
      @Nullable Instant timestamp,
      @Nullable TaskState state,
      @Nullable String message,
      @Nullable String err,
      @Nullable ContainerStatus containerStatus,
      @Nullable PortStatus portStatus) {
    this(timestamp, state, message, err, containerStatus, portStatus, null);
  }

  /** Whether the task runs, and its health check has not failed since. */
  public boolean runsWell() {
    return state == TaskState.RUNNING
        && !isUnhealthy()
        && !failsCheck()
        && !hasLostContainer()
        && !wasStoppedByUser();
  }

  /** Whether its error is {@link #CHECK_FAILS}. */
  public boolean failsCheck() {
    return CHECK_FAILS.equals(err);
  }

  /** Whether the task is in state running with the error {@link #CONTAINER_ENDED}. */
  public boolean hasLostContainer() {
    return state == TaskState.RUNNING && CONTAINER_ENDED.equals(err);
  }

  /** Whether the task has not ended, and has the error {@link #STOPPED_BY_USER}. */
  public boolean wasStoppedByUser() {
    return state != null && !state.isTerminal() && STOPPED_BY_USER.equals(err);
  }

  /** Returns the remark that begins with {@link #NEW_CONTAINER}; empty if there is none. */
  public String newContainerRemark() {
    return message == null || !message.contains(NEW_CONTAINER)
        ? ""
        : message.substring(message.indexOf(NEW_CONTAINER), message.length() - 1);
  }

  /** Returns the same state at another time, with another error or none. */
  public TaskStatus withError(Instant time, @Nullable String error) {
    return new TaskStatus(time, state, message, error, containerStatus, portStatus, ending);
  }

  /** Whether its error is {@link #UNHEALTHY}, perhaps followed by why the stop takes long. */
  @JsonIgnore
  public boolean isUnhealthy() {
    return err != null && err.startsWith(UNHEALTHY);
  }

  /** Whether its error only says what the task waits for, which is no failure. */
  @JsonIgnore
  public boolean isWaiting() {
    return err != null && err.startsWith("waiting for ");
  }

  /** Whether its error begins with {@link #AWAITS_DISK}. */
  public boolean awaitsDisk() {
    return err != null && err.startsWith(AWAITS_DISK);
  }

  /** Returns its error, with the cause where Docker's text has only an exit code; null if none. */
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

  /** Whether the task's host lacks its data, so that it waits until somebody acts. */
  public boolean lacksData() {
    return err != null && (err.startsWith(AWAITS_DATA) || err.contains(DATA_MOVED));
  }

  /** Whether it names a container. */
  public boolean namesContainer() {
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

  /** Returns the first process of the task's container; 0 if it does not run. */
  public long pid() {
    return containerStatus == null ? 0 : containerStatus.pid();
  }

  /** Returns this status with what has ended the container. */
  public TaskStatus endedBy(@Nullable Ending what) {
    return new TaskStatus(timestamp, state, message, err, containerStatus, portStatus, what);
  }
}
