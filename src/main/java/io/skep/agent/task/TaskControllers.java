package io.skep.agent.task;

import io.skep.agent.container.SharedContainers;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.store.StoredTask;
import io.skep.agent.task.TaskController.Origin;
import io.skep.agent.task.TaskMessage.Signal;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the controller actors of an agent's tasks, one per task, and routes messages to them. A
 * task's payloads are its secrets and configs. Not thread-safe; used by the agent's actor only.
 */
public final class TaskControllers {
  private static final Logger LOG = LoggerFactory.getLogger(TaskControllers.class);

  private final ActorContext<AgentMessage> context;
  private final TaskSteps steps;
  private final ActorRef<EngineMonitor.Command> monitor;
  private final Map<TaskId, ActorRef<TaskMessage>> controllers = new HashMap<>();
  private final Set<TaskId> namespaceSharers = new HashSet<>();
  private final NetworksInUse networks = new NetworksInUse();

  public TaskControllers(
      ActorContext<AgentMessage> context,
      TaskSteps steps,
      ActorRef<EngineMonitor.Command> monitor) {
    this.context = context;
    this.steps = steps;
    this.monitor = monitor;
  }

  public void restore(StoredTask stored) {
    spawn(stored, Origin.DISK);
  }

  /** Starts a controller for a new task, or passes the new assignment to the existing one. */
  public void assign(AssignedTask task) {
    networks.put(task);
    if (contains(task.id()) && resendsPayloads(task)) {
      context.pipeToSelf(
          steps.restorePayloads(task),
          (files, error) -> new AgentEvent.ContainerChanged(task.id(), Signal.INSPECT));
      tell(
          task.id(),
          new TaskMessage.Assign(task.withDependencies(task.dependencies().withoutPayloads())));
    } else if (contains(task.id())) {
      tell(task.id(), new TaskMessage.Assign(task));
    } else {
      spawn(StoredTask.ofNewTask(task), Origin.MANAGERS);
    }
  }

  public void pruneNetworks() {
    networks.inUseIfChanged().ifPresent(ids -> monitor.tell(new EngineMonitor.PruneNetworks(ids)));
  }

  /**
   * Whether the assignment resends secrets and configs for an existing container. The managers do
   * that only if the node reported the files as lost.
   */
  private static boolean resendsPayloads(AssignedTask task) {
    TaskState state = task.status().state();
    return !task.dependencies().payloads().isEmpty()
        && state != null
        && state.compareTo(TaskState.READY) >= 0
        && (task.dependencies().volumes().isEmpty() || task.status().hasContainerId());
  }

  /** Removes all networks that were created for tasks; completes after one attempt. */
  public CompletableFuture<Boolean> leaveNetworks() {
    return steps.leaveNetworks();
  }

  /** Returns the last output of a failed task, which may have been removed since. */
  public CompletableFuture<AgentAnswer> lastOutput(AgentQuestion.ReadOutput request) {
    return steps.outputs().answer(request);
  }

  public CompletableFuture<AgentAnswer> prePull(AgentQuestion.PullImage request) {
    return steps.images().answer(request);
  }

  public void onReportStored(TaskReport report) {
    tell(report.id(), new TaskMessage.ReportStored(report));
  }

  private void spawn(StoredTask stored, Origin origin) {
    networks.put(stored.task());
    TaskId id = stored.task().id();
    Behavior<TaskMessage> controller =
        TaskController.create(steps, context.getSelf(), stored, origin);
    ActorRef<TaskMessage> ref = context.spawnAnonymous(controller);
    context.watchWith(ref, new AgentEvent.ControllerDied(id, ref));
    controllers.put(id, ref);
    if (SharedContainers.joinsNamespace(stored.task())) {
      namespaceSharers.add(id);
    }
  }

  /** Forwards a container event, and wakes the tasks that may share that container's namespaces. */
  public void onContainerEvent(TaskId id, Signal signal) {
    tell(id, signal);
    namespaceSharers.forEach(sharer -> tell(sharer, Signal.INSPECT));
  }

  boolean contains(TaskId task) {
    return controllers.containsKey(task);
  }

  public boolean isEmpty() {
    return controllers.isEmpty();
  }

  public void tell(TaskId id, TaskMessage message) {
    ActorRef<TaskMessage> task = controllers.get(id);
    if (task != null) {
      task.tell(message);
    }
  }

  public void tellAll(Predicate<TaskId> filter, TaskMessage message) {
    Set.copyOf(controllers.keySet()).stream().filter(filter).forEach(id -> tell(id, message));
  }

  /** Passes on the containers' states. Removes unknown ones only if the task list is complete. */
  public void onContainersListed(List<ContainerSummary> containers, boolean isTaskListComplete) {
    Set<TaskId> running = new HashSet<>();
    Set<TaskId> stopped = new HashSet<>();
    for (ContainerSummary container : containers) {
      String label = container.labels().getOrDefault(TaskLabels.TASK_ID, "");
      TaskId task = new TaskId(label.isEmpty() ? "none" : label);
      if (!contains(task) && isTaskListComplete) {
        monitor.tell(new EngineMonitor.RemoveOrphan(container.name()));
      } else {
        (container.running() ? running : stopped).add(task);
      }
    }
    steps.stopFormerContainers(); // left on this host under its earlier node IDs
    tellAll(running::contains, Signal.RUNNING);
    tellAll(stopped::contains, Signal.INSPECT);
    tellAll(id -> !running.contains(id) && !stopped.contains(id), Signal.ABSENT);
  }

  public void forget(TaskId task) {
    controllers.remove(task);
    namespaceSharers.remove(task);
    networks.remove(task);
    steps.earlierContainers().forget(task); // the containers that it waited for
    pruneNetworks();
  }

  /**
   * Replaces a controller that failed because of a bug: the task is read from the store again, as
   * after a crash of Skep. Does nothing if the controller stopped because its task was removed.
   */
  public void restartController(AgentEvent.ControllerDied died) {
    if (died.controller().equals(controllers.get(died.task()))) {
      LOG.error("the controller of task {} failed", died.task());
      context.pipeToSelf(
          steps.reload(died.task()),
          (found, error) ->
              new AgentEvent.TaskReloaded(died.task(), error == null ? found : Optional.empty()));
    }
  }

  public void onReloaded(AgentEvent.TaskReloaded message) {
    message
        .stored()
        // counts as freshly assigned
        .ifPresentOrElse(stored -> spawn(stored, Origin.MANAGERS), () -> forget(message.task()));
  }
}
