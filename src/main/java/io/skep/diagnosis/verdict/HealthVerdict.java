package io.skep.diagnosis.verdict;

import io.skep.entity.node.Node;
import io.skep.entity.node.NodeStatus;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeCondition;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The health of a service, node or stack. {@code code} is the kind of reason, machine-readable;
 * {@code task} is the task that best shows the problem, if any does.
 */
public record HealthVerdict(State state, String code, String reason, @Nullable TaskId task) {
  /** The code of a service that a user stopped, and of an idle stack with such a service. */
  public static final String STOPPED = "stopped";

  /** Ordered from worst to best. */
  public enum State {
    FAILING,
    /** Works in part, or has just had a fault. */
    DEGRADED,
    /** Converging to the desired state. */
    CHANGING,
    HEALTHY,
    IDLE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  HealthVerdict(State state, String code, String reason) {
    this(state, code, reason, null);
  }

  public boolean needsAttention() {
    return state == State.FAILING || state == State.DEGRADED;
  }

  public boolean isStopped() {
    return code.equals(STOPPED);
  }

  /**
   * Returns the verdict to display for a service that made the last deployment of its stack fail. A
   * job does not run again after the rollback, and "idle" would hide that it was the cause.
   */
  public HealthVerdict afterFailedDeployment() {
    return state == State.IDLE
        ? new HealthVerdict(State.DEGRADED, code, "it failed in the last deployment", task)
        : this;
  }

  /** Returns a stack's verdict, that of its worst service. The map must not be empty. */
  public static HealthVerdict ofStack(SortedMap<String, HealthVerdict> services) {
    Map.Entry<String, HealthVerdict> worst =
        Collections.min(services.entrySet(), Comparator.comparing(each -> each.getValue().state()));
    HealthVerdict verdict = worst.getValue();
    List<String> stopped =
        services.entrySet().stream()
            .filter(each -> each.getValue().isStopped())
            .map(Map.Entry::getKey)
            .toList();
    if (verdict.state() == State.HEALTHY) {
      return new HealthVerdict(
          State.HEALTHY,
          verdict.code(),
          "no service has a fault"
              + (stopped.isEmpty() ? "" : "; stopped: " + String.join(", ", stopped)));
    }
    if (verdict.state() == State.IDLE && !stopped.isEmpty()) {
      return new HealthVerdict(State.IDLE, STOPPED, "it is stopped");
    }
    long more = services.values().stream().filter(HealthVerdict::needsAttention).count() - 1;
    return new HealthVerdict(
        verdict.state(),
        verdict.code(),
        worst.getKey() + (more > 0 ? " (and " + more + " more)" : "") + ": " + verdict.reason(),
        verdict.task());
  }

  /** Returns a node's verdict, given how many of its tasks have not ended. */
  public static HealthVerdict ofNode(Node node, long tasks) {
    String message = node.statusMessage().orElse("");

    if (node.isDown()) {
      return new HealthVerdict(
          node.isDrained() ? State.DEGRADED : State.FAILING,
          "down",
          message.isEmpty() ? "it is down" : "it is down: " + message);
    }
    if (!node.isReady()) {
      return new HealthVerdict(
          node.isSilent() // has stopped responding, but is not down yet
                  || message.endsWith(NodeStatus.DAEMON_DOWN_SUFFIX)
                  || node.isUnreachableManager()
                  || !node.conditions().isEmpty()
              ? State.DEGRADED
              : State.CHANGING,
          "unknown",
          message.isEmpty() ? "it has not reported yet" : message);
    }
    if (!node.conditions().isEmpty()) {
      NodeCondition worst = node.conditions().getFirst(); // a fault that the node reports
      return new HealthVerdict(
          // even tasks without swarm networks
          worst.blocksTasks(false) && !node.isDrained() ? State.FAILING : State.DEGRADED,
          "condition",
          message);
    }
    if (node.isUnreachableManager()) {
      return new HealthVerdict(State.DEGRADED, "unreachable", "the other managers do not reach it");
    }
    if (node.isActive()) {
      return new HealthVerdict(State.HEALTHY, "ready", "it is ready");
    }
    if (node.isDrained() && tasks > 0) {
      return new HealthVerdict(
          State.CHANGING,
          "draining",
          "it is drained, but "
              + (tasks == 1 ? "1 task has" : tasks + " tasks have")
              + " not stopped yet");
    }
    return node.isDrained()
        ? new HealthVerdict(State.IDLE, "drained", "it is drained and runs no tasks")
        : new HealthVerdict(State.IDLE, "paused", "it is paused and takes no new tasks");
  }
}
