package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.BlockedNodes;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.Optional;

/**
 * Withdraws unstarted tasks from a node that has a condition, such as a full disk, which prevents
 * their start. They end as interrupted, so they are replaced immediately, and count neither as a
 * restart nor as a failure of an update.
 */
final class TaskWithdrawal {
  private final SwarmView view;
  private final BlockedNodes blockedNodes;
  private final Versioned<Node> node;

  TaskWithdrawal(SwarmView view, Versioned<Node> node) {
    this.view = view;
    this.blockedNodes = new BlockedNodes(view);
    this.node = node;
  }

  /** Returns the final status of a task that must leave the node; empty if it stays. */
  Optional<TaskStatus> withdrawnStatus(Versioned<Task> entry, Instant now) {
    Task task = entry.value();
    // A task is runnable if it should run and has not ended.
    if (node.value().conditions().isEmpty() || !task.isRunnable() || !isUnstarted(task)) {
      return Optional.empty();
    }
    return blockedNodes
        .blockingCondition(node.value(), task)
        .or(() -> widespreadCondition(entry))
        .map(
            condition ->
                new TaskStatus(
                    now,
                    TaskState.REJECTED,
                    TaskStatus.INTERRUPTED,
                    "%s on %s: %s".formatted(condition.summary(), hostname(), condition.message()),
                    task.status().containerStatus(),
                    task.status().portStatus()));
  }

  /**
   * Returns a condition that does not block scheduling because most nodes share it, but only if a
   * healthy node exists and the task predates the node's last change. Otherwise a replacement that
   * lands here again would be withdrawn forever.
   */
  private Optional<NodeCondition> widespreadCondition(Versioned<Task> entry) {
    boolean usesNetworks =
        BlockedNodes.usesNetworks(entry.value().spec(), entry.value().endpoint());
    return BlockedNodes.preventingStart(node.value(), usesNetworks)
        .findFirst()
        .filter(_ -> entry.createdIndex() < node.index() && hasHealthyNode(usesNetworks));
  }

  private boolean hasHealthyNode(boolean usesNetworks) {
    return view.nodes().values().stream()
        .map(Versioned::value)
        .filter(other -> other.isReady() && other.isActive())
        .anyMatch(other -> BlockedNodes.preventingStart(other, usesNetworks).findAny().isEmpty());
  }

  /**
   * Whether the task can safely be treated as not started. A starting task's container may be
   * running without the managers knowing, so the task stays if it must not run twice, if it has
   * data, or if its engine can still report that the container has become healthy.
   */
  private boolean isUnstarted(Task task) {
    if (task.state() != TaskState.STARTING) {
      return TaskState.STARTING.isAfter(task.state());
    }
    if (task.status().awaitsDisk()) {
      return true; // The agent starts no container until it has stored the task's state on disk.
    }

    ContainerStatus container = task.status().containerStatus();
    return task.desired() != TaskState.COMPLETE
        && !RestartPolicy.of(task.spec()).neverRestarts()
        && LocalVolumes.writable(task.spec()).isEmpty()
        && task.volumes().isEmpty()
        && (container == null
            || container.pid() == 0
            || node.value().condition(NodeCondition.Type.ENGINE_UNAVAILABLE).isPresent());
  }

  private String hostname() {
    return Optional.ofNullable(node.value().description())
        .map(NodeDescription::hostname)
        .orElse("its node");
  }
}
