package io.skep.audit.history;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskState;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Which slots of a service have a task that runs, and which do not.
 *
 * @param running how many have one
 * @param missing the newest task of each other slot, the newest first; not those that have finished
 *     or were stopped
 */
record SlotStates(long running, List<TaskId> missing) {
  static SlotStates of(SwarmView view, ServiceId id) {
    if (view.service(id).filter(service -> service.value().rests()).isPresent()) {
      return new SlotStates(0, List.of());
    }
    boolean global = view.service(id).filter(service -> isGlobal(service.value())).isPresent();
    Map<Slot, TaskId> newest = new HashMap<>();
    Set<Slot> running = new HashSet<>();
    view.tasksOf(id).stream()
        .sorted(Comparator.comparingLong(task -> createdIndex(view, task)))
        .forEach(
            task -> {
              Task known = view.task(task).orElseThrow().value();
              Slot slot = new Slot(id, known.slot(), global ? known.nodeId() : null);
              newest.put(slot, task);
              if (known.state() == TaskState.RUNNING
                  && known.desired() == TaskState.RUNNING
                  && lostNode(view, known).isEmpty()) {
                running.add(slot);
              }
            });
    newest.keySet().removeAll(running);
    return new SlotStates(
        running.size(),
        newest.values().stream()
            .filter(task -> isMissing(view, view.task(task).orElseThrow().value()))
            .sorted(Comparator.comparingLong(task -> -createdIndex(view, task)))
            .toList());
  }

  private static boolean isGlobal(Service service) {
    ServiceMode mode = service.spec().mode();
    return mode != null && (mode.global() != null || mode.globalJob() != null);
  }

  private static long createdIndex(SwarmView view, TaskId task) {
    return view.task(task).map(Versioned::createdIndex).orElse(0L);
  }

  private static boolean isMissing(SwarmView view, Task task) {
    return switch (task.state()) {
      case COMPLETE, SHUTDOWN -> false;
      case FAILED, REJECTED, ORPHANED -> task.desired() != TaskState.REMOVE;
      default ->
          task.isRunnable()
              || (task.desired() != TaskState.REMOVE && lostNode(view, task).isPresent());
    };
  }

  /** Returns the node of a task that has not ended, if this node is down. */
  static Optional<Node> lostNode(SwarmView view, Task task) {
    NodeId node = task.nodeId();
    return node == null || task.state().isTerminal()
        ? Optional.empty()
        : view.node(node).map(Versioned::value).filter(Node::isDown);
  }
}
