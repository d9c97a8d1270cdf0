package io.skep.agent.engine;

import io.skep.model.Immutable;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.PortConfig;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The current state of a container on the engine.
 *
 * @param image the name under which its image was asked for
 * @param startedAt when the container was last started; null if never
 * @param pid process id of its first process, 0 if it is not running
 * @param error the engine's message if it could not be started, or empty
 * @param tty whether it has a TTY, so that its output is a single raw stream
 * @param hostPorts published ports, one entry for each address that a port is bound to
 * @param logDriver the name of its log driver; empty if it is not known
 * @param failedCheck what its health check wrote, if that was failing at last; else empty
 * @param hasStartInterval whether the engine knows a start interval for its health check
 */
public record ContainerView(
    String id,
    String name,
    String image,
    Map<String, String> labels,
    Phase phase,
    @Nullable Instant startedAt,
    Health health,
    long pid,
    long exitCode,
    String error,
    boolean tty,
    List<PortConfig> hostPorts,
    String logDriver,
    String failedCheck,
    boolean hasStartInterval) {
  /** Copies the collections. */
  public ContainerView {
    labels = Immutable.sortedOrEmpty(labels);
    hostPorts = List.copyOf(hostPorts);
  }

  /** Whether the container runs. */
  public enum Phase {
    /** Created but not running, or its start failed. */
    CREATED,
    /** Running, paused or being restarted. */
    RUNNING,
    /** Ended. */
    ENDED
  }

  /** What its health check says. */
  public enum Health {
    /** It has no health check. */
    NONE,
    /** The health check has no result yet. */
    STARTING,
    HEALTHY,
    UNHEALTHY
  }

  /**
   * Whether it is known to have been started for its present task; if so, it must not be started
   * again. A reused container that has ended shows only that some task has started it.
   */
  public boolean started() {
    return labels.containsKey(TaskLabels.FIRST_TASK_ID)
        ? phase == Phase.RUNNING
        : startedAt != null;
  }

  /** The container's part of the task status. */
  public ContainerStatus status() {
    return new ContainerStatus(id, pid, exitCode);
  }
}
