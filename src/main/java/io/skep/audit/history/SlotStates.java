package io.skep.audit.history;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Counts the slots (replica positions) of a service that have a running task. {@code missing} has
 * the newest task of each other slot, newest first, unless it completed or was stopped on purpose.
 */
record SlotStates(long running, List<TaskId> missing) {
  static SlotStates of(SwarmView view, ServiceId id) {
    if (view.service(id).filter(service -> service.value().runsNoTasks()).isPresent()) {
      return new SlotStates(0, List.of());
    }
    long running = 0;
    List<SlotHistory.Entry> missing = new ArrayList<>();
    for (SlotHistory slot : SlotHistory.of(view, id, _ -> true)) {
      if (slot.tasks().stream().anyMatch(each -> isRunning(view, each.task()))) {
        running++;
      } else if (exists(view, slot) && isMissing(view, slot.tasks().getLast().task())) {
        missing.add(slot.tasks().getLast());
      }
    }
    missing.sort(Comparator.comparingLong(SlotHistory.Entry::createdIndex).reversed());
    return new SlotStates(running, missing.stream().map(SlotHistory.Entry::id).toList());
  }

  /** False for a removed node's slot, whose last task a global service still retains. */
  private static boolean exists(SwarmView view, SlotHistory slot) {
    NodeId node = slot.slot().node();
    return node == null || view.node(node).isPresent();
  }

  private static boolean isRunning(SwarmView view, Task task) {
    return task.isRunning()
        && task.desired() == TaskState.RUNNING
        && downNodeOf(view, task).isEmpty();
  }

  private static boolean isMissing(SwarmView view, Task task) {
    return switch (task.outcome()) {
      case NOT_ENDED -> task.isWanted() || downNodeOf(view, task).isPresent(); // wanted: should run
      // WITHDRAWN: the leader ended the task before it started.
      case CRASHED, REJECTED, EVICTED, INTERRUPTED, WITHDRAWN, NODE_LOST -> true;
      case COMPLETED, VOLUME_LOST, STOPPED -> false;
    };
  }

  /** Returns the task's node if that node is down and the task has not ended. */
  static Optional<Node> downNodeOf(SwarmView view, Task task) {
    NodeId node = task.nodeId();
    return node == null || task.state().isTerminal()
        ? Optional.empty()
        : view.node(node).map(Versioned::value).filter(Node::isDown);
  }
}
