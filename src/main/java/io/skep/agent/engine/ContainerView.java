package io.skep.agent.engine;

import io.skep.model.Immutable;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.PortConfig;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The current state of a container on the Docker Engine.
 *
 * @param image the image reference that the container was created with
 * @param startedAt when the container was last started; null if never
 * @param pid the PID of its first process; 0 if it is not running
 * @param error the engine's message if it could not be started, or empty
 * @param hostPorts published ports, one entry for each address that a port is bound to
 * @param logDriver the name of its log driver; empty if unknown
 * @param failedCheckOutput the output of its health check if the last check failed; else empty
 * @param hasStartInterval whether its health check has a start interval on the engine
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
    String failedCheckOutput,
    boolean hasStartInterval) {
  public ContainerView {
    labels = Immutable.sortedOrEmpty(labels);
    hostPorts = List.copyOf(hostPorts);
  }

  public enum Phase {
    /** Created but not running, or its start failed. */
    CREATED,
    /** Running, paused or being restarted. */
    RUNNING,
    ENDED
  }

  public enum Health {
    /** The container has no health check. */
    NONE,
    /** The health check has no result yet. */
    STARTING,
    HEALTHY,
    UNHEALTHY
  }

  /**
   * Whether the container is known to have been started for its current task, so that it must not
   * be started again. A container reused from an earlier task counts only while it is running,
   * because its start time may belong to that task.
   */
  public boolean wasStarted() {
    return labels.containsKey(TaskLabels.FIRST_TASK_ID)
        ? phase == Phase.RUNNING
        : startedAt != null;
  }

  public ContainerStatus status() {
    return new ContainerStatus(id, pid, exitCode);
  }
}
