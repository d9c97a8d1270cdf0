package io.skep.simulation;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.volume.ClusterMount;
import io.skep.orchestrator.Eligibility;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.state.LocalData;
import io.skep.state.Moves;
import io.skep.state.NodeDrain;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks what plans do to the running tasks of drained nodes, until their deadlines. */
final class DrainLaws {
  private DrainLaws() {}

  static void plan(SwarmView view, ServiceId id, Plan plan, Instant now) {
    Service service = view.service(id).map(entry -> entry.value().withoutCanaries()).orElse(null);
    if (service == null || view.nodes().values().stream().noneMatch(it -> it.value().isDrained())) {
      return;
    }
    Set<Versioned<Task>> stopped = ServicePlanLaws.stopped(view, plan);
    List<Task> staying =
        view.tasksOf(id).stream()
            .map(view.tasks()::get)
            .filter(entry -> !stopped.contains(entry))
            .map(Versioned::value)
            .filter(Task::isRunnable)
            .toList();
    for (Task task : staying) {
      Laws.hold(
          "no task outstays the deadline of a drain",
          task.state() != TaskState.RUNNING
              || !plan.commands().isEmpty()
              || NodeDrain.of(view, task.nodeId()).filter(drain -> drain.isOver(now)).isEmpty(),
          task);
    }
    long begun = 0;
    for (PlannedCommand order : plan.commands()) {
      if (order instanceof PlannedCommand.ToTask(TaskId task, TaskCommand command, long cause)) {
        if (command instanceof TaskCommand.CreateTask create
            && isLeaving(view, create.task().replaces(), now)) {
          begun +=
              stopped.stream().anyMatch(it -> it.value().slot() == create.task().slot()) ? 0 : 1;
        } else if (command.equals(new TaskCommand.SetDesiredState(TaskState.SHUTDOWN))
            && isLeaving(view, task, now)
            && Past.task(view, task).revision() <= service.revision()
            && cause == view.nodes().get(Past.task(view, task).nodeId()).desiredIndex()) {
          stops(view, service, Past.task(view, task), staying);
        }
      }
    }
    UpdateConfig config = service.spec().updateConfig();
    long most = config == null ? 1 : config.parallelism();
    long moving =
        staying.stream()
            .filter(task -> isLeaving(view, task.replaces(), now))
            .map(Task::slot)
            .distinct()
            .count();
    Laws.hold(
        "a drain moves no more at once than the parallelism",
        begun == 0 || most == 0 || begun + moving <= most,
        id,
        begun,
        moving);
  }

  /** Whether the task runs on a drained node whose deadline is still ahead. */
  private static boolean isLeaving(SwarmView view, @Nullable TaskId id, Instant now) {
    Task task = id == null ? null : Past.task(view, id);
    Node node = task == null ? null : Past.node(view, task.nodeId());
    return node != null
        && node.isReady()
        && task.isRunnable()
        && task.state() == TaskState.RUNNING
        && Moves.moveRequiringStop(view, task).isEmpty()
        && view.shared().homes().switchBackIndex(task).isEmpty()
        && NodeDrain.of(view, task.nodeId()).filter(drain -> !drain.isOver(now)).isPresent();
  }

  private static void stops(SwarmView view, Service service, Task task, List<Task> staying) {
    Laws.hold("a drain lets a job finish", !service.spec().runsToCompletion(), task);
    if (service.spec().mode().global() != null) {
      Laws.hold(
          "global services leave last",
          !Eligibility.meetsConstraints(
                  task.nodeId(),
                  Past.node(view, task.nodeId()),
                  service.spec().taskTemplate().placement())
              || view.tasksOn(task.nodeId()).stream()
                  .map(id -> Past.task(view, id))
                  .noneMatch(other -> other.slot() > 0 && other.state() == TaskState.RUNNING),
          task);
      return;
    }
    List<Task> running = staying.stream().filter(it -> it.state() == TaskState.RUNNING).toList();
    Laws.hold(
        "a drain never stops the last of several replicas",
        !running.isEmpty()
            || staying.stream()
                .allMatch(
                    it -> it.slot() == task.slot() || needsNode(view, service, it, task.nodeId())),
        task);
    Laws.hold(
        "a start-first task leaves once its replacement runs",
        !mayRunTwice(view, service, task)
            || running.stream().anyMatch(it -> it.slot() == task.slot()),
        task);
  }

  /** Whether a task can run only on this node, so that its drain would wait for it in vain. */
  private static boolean needsNode(SwarmView view, Service service, Task task, NodeId node) {
    return view.dataPolicy(service.spec()) instanceof DataPolicy.Never
        && view.shared().homes().of(task).homes().stream()
            .anyMatch(home -> new LocalData(view).currentNode(home).equals(node));
  }

  /** Whether a replacement may start beside the task that it replaces. */
  static boolean startsBeside(SwarmView view, Task replacement) {
    Task old = replacement.replaces() == null ? null : Past.task(view, replacement.replaces());
    return old != null
        && NodeDrain.of(view, old.nodeId()).isPresent()
        && mayRunTwice(view, view.services().get(old.serviceId()).value().withoutCanaries(), old);
  }

  private static boolean mayRunTwice(SwarmView view, Service service, Task task) {
    UpdateConfig config = service.spec().updateConfig();
    return config != null
        && "start-first".equals(config.order())
        && task.volumes().stream()
            .flatMap(each -> view.shared().volumes().get(each.id()).stream())
            .allMatch(
                volume ->
                    volume.mode().scope().equals("multi")
                        && !volume.mode().sharing().equals("none")
                        && ClusterMount.of(task.spec()).stream().noneMatch(ClusterMount::writes))
        && (view.shared().homes().of(task).homes().isEmpty()
            || (LocalVolumes.writable(task.spec()).isEmpty()
                && LocalVolumes.readOnly(task.spec()).isEmpty())
            || service.spec().label(DataPolicy.LABEL).equals(Optional.of("freely")));
  }
}
