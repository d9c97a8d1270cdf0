package io.skep.simulation;

import io.skep.entity.data.DataEvent;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.model.LeftData;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.Placement;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.volume.ClusterMount;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.scheduler.NaiveScheduler;
import io.skep.scheduler.Placements;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks that slots stay with their volumes, by its own record of where their tasks ran. */
final class DataLaws {
  private record Writer(NodeId node, long index) {}

  private final Map<String, Writer> writers = new HashMap<>();

  /** By service and slot: the nodes that an unfinished update has ruled out. */
  private final Map<String, Map<String, NodeId>> left = new HashMap<>();

  /** Their tasks are created for a node, so they leave no slot to a later service of their name. */
  private final Set<ServiceId> global = new HashSet<>();

  private static String slot(Task task) {
    return task.serviceName() + "." + task.slot();
  }

  private static long number(String slot) {
    return Long.parseLong(slot.substring(slot.lastIndexOf('.') + 1));
  }

  /** Slots with this label share or move their volumes, and {@link SimulatedDisks} judges them. */
  static final String OTHERS = "laws-of-disks";

  private static boolean hasVolume(Task task) {
    return !task.serviceLabels().containsKey(OTHERS)
        && task.spec().containerSpec().mounts() != null
        && ClusterMount.of(task.spec()).isEmpty();
  }

  private static String label(SwarmView view, Task task) {
    return view.service(task.serviceId())
        .orElseThrow()
        .value()
        .spec()
        .label("io.skep.data.move")
        .orElse("300s");
  }

  /** Follows the moves that a rollback must take back, and notes which services are global. */
  void event(SwarmView view, LoggedEvent logged) {
    switch (logged.recorded().event()) {
      case TaskEvent.TaskAssigned assigned when assigned.leftBehind() != null -> {
        Task task = view.tasks().get(new TaskId(logged.id())).value();
        if (task.isMadeByUpdate()
            && hasVolume(task)
            && assigned.leftBehind().getFirst().why().contains("constraints")) {
          left.computeIfAbsent(task.serviceId().value(), id -> new HashMap<>())
              .putIfAbsent(slot(task), writers.get(slot(task)).node());
        }
      }
      case DataEvent.SlotReleased(String service, long slot) ->
          writers.remove(service + "." + slot);
      case TaskEvent.TaskCreated created when created.nodeId() != null ->
          global.add(created.serviceId());
      case ServiceEvent.ServiceRolledBack back -> {
        left.getOrDefault(logged.id(), Map.of())
            .forEach((slot, node) -> writers.put(slot, new Writer(node, logged.index())));
        left.remove(logged.id());
      }
      case ServiceEvent.ServiceUpdated updated -> left.remove(logged.id());
      case ServiceEvent.UpdateStatusChanged changed
          when changed.status().state().endsWith("completed") ->
          left.remove(logged.id());
      default -> {}
    }
  }

  /** Takes note of a task's new status. */
  void seen(SwarmView view, Versioned<Task> entry) {
    Task task = entry.value();
    if (!hasVolume(task)
        || global.contains(task.serviceId())
        || task.nodeId() == null
        || view.node(task.nodeId()).isEmpty()) {
      return;
    }
    Writer writer = new Writer(task.nodeId(), entry.createdIndex());
    ContainerStatus container = task.status().containerStatus();
    if (task.state() == TaskState.RUNNING) {
      writers.merge(slot(task), writer, (a, b) -> a.index() > b.index() ? a : b);
    } else if (task.state() == TaskState.STARTING && container != null && container.pid() > 0) {
      writers.putIfAbsent(slot(task), writer);
    }
  }

  /** Checks that scaling prefers the slots with data, in both directions. */
  void planned(SwarmView view, ServiceId id, Plan plan) {
    Service service = view.service(id).map(Versioned::value).orElse(null);
    if (service == null
        || service.spec().replicas().isEmpty()
        || service.spec().label("io.skep.data.move").filter("freely"::equals).isPresent()) {
      return;
    }
    Set<String> before = new HashSet<>();
    for (TaskId task : view.tasksOf(id)) {
      Task each = view.tasks().get(task).value();
      if (each.isRunnable()) {
        before.add(slot(each));
      }
    }
    Set<String> dropped = new HashSet<>();
    Set<String> filled = new HashSet<>();
    for (PlannedCommand order : plan.commands()) {
      if (order instanceof PlannedCommand.ToTask to) {
        if (to.command() instanceof TaskCommand.CreateTask create) {
          filled.add(service.name() + "." + create.task().slot());
        } else if (to.command() instanceof TaskCommand.SetDesiredState desire
            && desire.desired() == TaskState.REMOVE) {
          dropped.add(slot(view.tasks().get(to.id()).value()));
        }
      }
    }
    dropped.retainAll(before);
    Set<String> after = new HashSet<>(before);
    after.removeAll(dropped);
    after.addAll(filled);
    Laws.hold(
        "scaling down drops a slot with data only after all without",
        dropped.stream().noneMatch(writers::containsKey) || writers.keySet().containsAll(after),
        dropped,
        after);
    Laws.hold(
        "scaling down drops the slots with data from the highest number",
        dropped.stream()
            .filter(writers::containsKey)
            .allMatch(gone -> after.stream().allMatch(kept -> number(kept) < number(gone))),
        dropped,
        after);
    view.tasksOf(id).forEach(task -> before.add(slot(view.tasks().get(task).value())));
    filled.removeAll(before);
    Laws.hold(
        "scaling up fills a slot without data only after all with",
        writers.keySet().containsAll(filled)
            || writers.keySet().stream()
                .filter(slot -> slot.startsWith(service.name() + "."))
                .filter(slot -> number(slot) > 0) // Only a job of the same name had a slot 0.
                .allMatch(slot -> before.contains(slot) || filled.contains(slot)),
        filled);
  }

  /** Checks a placement against the view in which it was decided. */
  void placed(SwarmView view, Task task, Placements.Placed placed, Instant now) {
    if (placed.preassigned()
        || task.serviceLabels().containsKey(OTHERS)
        || view.service(task.serviceId()).isEmpty()) {
      return;
    }
    Writer writer = writers.get(slot(task));
    NodeId home = writer == null ? placed.node() : writer.node();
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

  /** Whether a pending task may not or need not move, and the node with its data cannot take it. */
  static boolean mayWaitForever(SwarmView view, NaiveScheduler naive, Task task) {
    boolean serves =
        ServicePlanLaws.slot(view, task.serviceId(), task.slot(), null).stream()
            .anyMatch(other -> other.value().isRunnable() && other.value().nodeId() != null);
    return (serves || label(view, task).equals("never"))
        && view.shared().homes().of(task).homes().stream()
            .anyMatch(home -> view.node(home.node()).isEmpty() || !naive.fits(home.node(), task));
  }

  /** Whether a task with a volume has said that it cannot run beside the one before it. */
  static boolean needsRoom(Task task) {
    return task.spec().containerSpec().mounts() != null
        && TaskStatus.NEEDS_RESOURCES.equals(task.status().err());
  }
}
