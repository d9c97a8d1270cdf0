package io.skep.state;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Optional;

/**
 * Explains why a task has not started or stopped yet: by the error from its node or the scheduler,
 * or else from the swarm state on each read, which needs neither an event nor a reachable node. A
 * task is "runnable" if it should run and has not ended. {@code notBefore} is its earliest start.
 */
public final class TaskWaits {
  /** Slightly longer than an agent waits before it reports its own, more precise reason. */
  private static final Duration OVERDUE_TIMEOUT = Duration.ofSeconds(25);

  private TaskWaits() {}

  /** Whether the task is still starting, or has been told to stop and has not stopped yet. */
  public static boolean isWaiting(Task task) {
    return task.isRunnable()
        ? task.state() != TaskState.RUNNING
        : !task.state().isTerminal() && !TaskState.ASSIGNED.isAfter(task.state());
  }

  /** Returns the time from which the task's wait is reported; at once for an error or a backoff. */
  public static Instant overdueAt(Task task) {
    if (task.status().err() != null || isInBackoff(task)) {
      return Instant.MIN;
    }
    return (task.isRunnable() ? task.createdAt() : task.updatedAt()).plus(OVERDUE_TIMEOUT);
  }

  private static boolean isInBackoff(Task task) {
    return task.desired() == TaskState.READY && RestartBackoff.backoffOf(task).isPresent();
  }

  /** Returns why the task is waiting; empty if it is not waiting, or not yet overdue. */
  public static Optional<String> overdueReason(SwarmView view, Task task, Instant now) {
    return (isWaiting(task) || isInBackoff(task)) && !now.isBefore(overdueAt(task))
        ? Optional.of(reason(view, task, now))
        : Optional.empty();
  }

  public static Optional<TaskId> overdueToStop(SwarmView view, ServiceId service, Instant now) {
    return view.tasksOf(service).stream()
        .filter(
            id -> {
              Task task = view.task(id).orElseThrow().value();
              return isStopping(view, task) && !now.isBefore(overdueAt(task));
            })
        .min(Comparator.naturalOrder());
  }

  public static Optional<TaskId> overdueToStart(SwarmView view, ServiceId service, Instant now) {
    return view.tasksOf(service).stream()
        .filter(
            id -> {
              Task task = view.task(id).orElseThrow().value();
              return task.isRunnable() && overdueReason(view, task, now).isPresent();
            })
        .min(Comparator.naturalOrder());
  }

  /** Whether the task has been told to stop and has not, although its node is ready. */
  public static boolean isStopping(SwarmView view, Task task) {
    return isWaiting(task)
        && !task.isRunnable()
        && Optional.ofNullable(task.nodeId())
            .flatMap(view::node)
            .filter(node -> node.value().isReady())
            .isPresent();
  }

  private static String reason(SwarmView view, Task task, Instant now) {
    Instant notBefore = RestartBackoff.expectedStart(view, task);
    // Name the backoff only while it lasts, and if no service update has shortened it.
    if (!isInBackoff(task)
        || notBefore == null
        || !now.isBefore(notBefore)
        || !notBefore.equals(task.notBefore())) {
      return reasonWithoutBackoff(view, task, now);
    }
    String backoff = RestartBackoff.describe(view, task).orElseThrow();
    return task.status().err() == null ? backoff : task.status().err() + "; " + backoff;
  }

  private static String reasonWithoutBackoff(SwarmView view, Task task, Instant now) {
    String reported = task.status().err();
    NodeId id = task.nodeId();
    if (id == null || TaskState.ASSIGNED.isAfter(task.state())) {
      return reported == null ? "waiting for the scheduler to assign it to a node" : reported;
    }
    Optional<Node> node = view.node(id).map(Versioned::value);
    String waitingForNode =
        "waiting for node "
            + node.map(Node::description).map(NodeDescription::hostname).orElse(id.value())
            + node.flatMap(TaskWaits::blockingCondition)
                .map(it -> " (" + it.summary() + ")")
                .orElse("");
    if (node.filter(Node::isReady).isEmpty()) {
      return "%s to %s, but it %s"
          .formatted(
              waitingForNode,
              nextStep(task),
              node.map(it -> it.isDown() ? "is down" : "does not answer").orElse("was removed"));
    }
    if (reported != null) {
      return reported;
    }
    return task.desired() == TaskState.READY && task.state() == TaskState.READY
        ? reasonWhenPrepared(view, task, now)
        : waitingForNode + " to " + nextStep(task);
  }

  private static Optional<NodeCondition> blockingCondition(Node node) {
    return BlockedNodes.preventingStart(node, true) // true: as for a task that uses networks
        .findFirst()
        .or(() -> node.condition(NodeCondition.Type.LEADER_BEHIND)); // node ignores a stale leader
  }

  private static String nextStep(Task task) {
    if (!task.isRunnable()) {
      return "stop the task";
    }
    return switch (task.state()) {
      case ASSIGNED -> "accept the task";
      case ACCEPTED, PREPARING -> "prepare the task";
      // With cluster volumes, the container is created only after they are mounted.
      default -> task.lacksContainer() ? "mount the task's volumes" : "start the task";
    };
  }

  /** Explains why a prepared task has not yet received the leader's order to start. */
  private static String reasonWhenPrepared(SwarmView view, Task task, Instant now) {
    Instant notBefore = RestartBackoff.expectedStart(view, task);
    if (notBefore != null && now.isBefore(notBefore)) {
      return "waiting for the restart delay, until " + notBefore.truncatedTo(ChronoUnit.SECONDS);
    }
    if (OneOffNames.isOneOff(task.serviceId())) { // runs a single command for a client
      return "waiting for its client to attach";
    }
    boolean previousRuns =
        task.isMadeByUpdate()
            || Optional.ofNullable(task.replaces())
                .flatMap(view::task)
                .filter(previous -> !previous.value().state().isTerminal())
                .isPresent();
    return previousRuns
        ? "waiting for the previous task of its slot to stop"
        : "waiting for the leader to start the task";
  }
}
