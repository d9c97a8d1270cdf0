package io.skep.simulation;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.LeftData;
import io.skep.model.NodeId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.Placement;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.scheduler.NaiveScheduler;
import io.skep.scheduler.Placements;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that slots stay with their volumes, by its own record of where their tasks ran. */
final class DataLaws {
  private final Map<String, Versioned<Task>> writers = new HashMap<>();

  private static String slot(Task task) {
    return task.serviceName() + "." + task.slot();
  }

  private static boolean hasVolume(Task task) {
    return task.spec().containerSpec().mounts() != null;
  }

  private static String label(SwarmView view, Task task) {
    return view.service(task.serviceId())
        .orElseThrow()
        .value()
        .spec()
        .label("io.skep.data.move")
        .orElse("300s");
  }

  /** Takes note of a task's new status. */
  void seen(SwarmView view, Versioned<Task> entry) {
    Task task = entry.value();
    if (!hasVolume(task) || task.nodeId() == null || view.node(task.nodeId()).isEmpty()) {
      return;
    }
    ContainerStatus container = task.status().containerStatus();
    if (task.state() == TaskState.RUNNING) {
      writers.merge(slot(task), entry, (a, b) -> a.createdIndex() > b.createdIndex() ? a : b);
    } else if (task.state() == TaskState.STARTING && container != null && container.pid() > 0) {
      writers.putIfAbsent(slot(task), entry);
    }
  }

  /** Checks a placement against the view in which it was decided. */
  void placed(SwarmView view, Task task, Placements.Placed placed, Instant now) {
    if (placed.preassigned() || view.service(task.serviceId()).isEmpty()) {
      return;
    }
    Versioned<Task> writer = writers.get(slot(task));
    NodeId home = writer == null ? placed.node() : writer.value().nodeId();
    boolean moves = !home.equals(placed.node());
    Laws.hold(
        "a task is told where its data are, if and only if it leaves them",
        placed.leftBehind().stream()
            .map(LeftData::node)
            .toList()
            .equals(moves ? List.of(home) : List.of()),
        placed,
        home);
    String label = label(view, task);
    if (writer == null || label.equals("freely")) {
      return;
    }
    if (moves) {
      Laws.hold(
          "a slot stays with its data",
          !label.equals("never") && mayLeave(view, task, home, Duration.parse("PT" + label), now),
          placed,
          task);
    } else if (task.desired() != TaskState.READY) {
      Laws.hold(
          "no task starts on a volume while the one before it still stops",
          view.tasksOn(home).stream()
              .map(id -> view.tasks().get(id).value())
              .noneMatch(
                  other ->
                      slot(other).equals(slot(task))
                          && other.desired().isAfter(TaskState.COMPLETE)
                          && !other.state().isTerminal()),
          placed,
          task);
    }
  }

  private static boolean mayLeave(
      SwarmView view, Task task, NodeId home, Duration wait, Instant now) {
    Node node = view.node(home).map(Versioned::value).orElse(null);
    List<String> constraints =
        Optional.ofNullable(task.spec().placement()).map(Placement::constraints).orElse(List.of());
    return node == null
        || node.isDrained()
        || !constraints.stream().allMatch(text -> NaiveScheduler.meets(text, home, node))
        || !now.isBefore(task.createdAt().plus(wait))
        || (node.isDown() && !now.isBefore(node.updatedAt().plus(wait)));
  }

  /** Whether a pending task may never move, and the node with its data cannot take it. */
  static boolean mayWaitForever(SwarmView view, NaiveScheduler naive, Task task) {
    return label(view, task).equals("never")
        && view.shared().homes().of(task).homes().stream()
            .anyMatch(home -> view.node(home.node()).isEmpty() || !naive.fits(home.node(), task));
  }

  /** Whether a task with a volume has said that it cannot run beside the one before it. */
  static boolean needsRoom(Task task) {
    return hasVolume(task) && TaskStatus.NEEDS_ROOM.equals(task.status().err());
  }
}
