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
import io.skep.state.SickNodes;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.Optional;

/**
 * Takes the tasks that a sick node has not started away from it. They end as interrupted, so they
 * are replaced at once, and count neither as a restart nor as a failure of an update.
 */
final class TaskWithdrawal {
  private final SwarmView view;
  private final SickNodes sickNodes;
  private final Versioned<Node> node;

  TaskWithdrawal(SwarmView view, Versioned<Node> node) {
    this.view = view;
    this.sickNodes = new SickNodes(view);
    this.node = node;
  }

  /** Returns the last status of a task that is to leave the node; empty if it stays. */
  Optional<TaskStatus> of(Versioned<Task> entry, Instant now) {
    Task task = entry.value();
    if (node.value().conditions().isEmpty() || !task.isRunnable() || !isUnstarted(task)) {
      return Optional.empty();
    }
    return sickNodes
        .blocking(node.value(), task)
        .or(() -> widespread(entry))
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
   * A task leaves a condition that most nodes share only if it is older than the node's last
   * change. Its replacement comes back if no healthy node has room, and must stay then.
   */
  private Optional<NodeCondition> widespread(Versioned<Task> entry) {
    boolean usesNetworks = SickNodes.usesNetworks(entry.value().spec(), entry.value().endpoint());
    return SickNodes.hindering(node.value(), usesNetworks)
        .findFirst()
        .filter(_ -> entry.createdIndex() < node.index() && hasHealthyNode(usesNetworks));
  }

  private boolean hasHealthyNode(boolean usesNetworks) {
    return view.nodes().values().stream()
        .map(Versioned::value)
        .filter(other -> other.isReady() && other.isActive())
        .anyMatch(other -> SickNodes.hindering(other, usesNetworks).findAny().isEmpty());
  }

  /**
   * The container of a starting task may run without the managers knowing. So it stays if it must
   * not run twice or has data, and if its engine can still report that it has become healthy.
   */
  private boolean isUnstarted(Task task) {
    if (task.state() != TaskState.STARTING) {
      return TaskState.STARTING.isAfter(task.state());
    }
    if (task.status().awaitsDisk()) {
      return true; // An agent starts no container before it has stored this state.
    }

    ContainerStatus container = task.status().containerStatus();
    return task.desired() != TaskState.COMPLETE
        && !RestartPolicy.of(task.spec()).neverRestarts()
        && LocalVolumes.of(task.spec()).isEmpty()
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
