package io.skep.agent;

import io.skep.agent.TaskController.Origin;
import io.skep.agent.TaskMessage.Word;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.TaskLabels;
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
 * Starts the controller actors of an agent's tasks, one per task, and routes messages to them. Not
 * thread-safe; used by the agent's actor only.
 */
final class TaskControllers {
  private static final Logger LOG = LoggerFactory.getLogger(TaskControllers.class);

  private final ActorContext<AgentMessage> context;
  private final TaskSteps steps;
  private final ActorRef<EngineMonitor.Command> monitor;
  private final Map<TaskId, ActorRef<TaskMessage>> tasks = new HashMap<>();
  private final Set<TaskId> followers = new HashSet<>();
  private final NetworksInUse networks = new NetworksInUse();

  TaskControllers(
      ActorContext<AgentMessage> context,
      TaskSteps steps,
      ActorRef<EngineMonitor.Command> monitor) {
    this.context = context;
    this.steps = steps;
    this.monitor = monitor;
  }

  /** Starts the controller of a task that was read from the store. */
  void restore(StoredTask stored) {
    spawn(stored, Origin.DISK);
  }

  /** Starts a controller for a new task, or passes the new assignment to the existing one. */
  void assign(AssignedTask task) {
    networks.put(task);
    if (knows(task.id()) && isRestored(task)) {
      context.pipeToSelf(
          steps.restore(task), (files, why) -> new AgentEvent.Happened(task.id(), Word.LOOK));
      tell(task.id(), new TaskMessage.Assign(task.in(task.met().bare())));
    } else if (knows(task.id())) {
      tell(task.id(), new TaskMessage.Assign(task));
    } else {
      spawn(StoredTask.fresh(task), Origin.MANAGERS);
    }
  }

  /** Removes the networks that no task of this node uses any more. */
  void releaseNetworks() {
    networks.wanted().ifPresent(ids -> monitor.tell(new EngineMonitor.KeepNetworks(ids)));
  }

  /**
   * Whether the assignment resends secrets and configs for an existing container. The managers do
   * that only if the node reported the files as lost.
   */
  private static boolean isRestored(AssignedTask task) {
    TaskState state = task.status().state();
    return !task.met().payloads().isEmpty()
        && state != null
        && state.compareTo(TaskState.READY) >= 0
        && (task.met().volumes().isEmpty() || task.status().namesContainer());
  }

  /** Removes all networks that were created for tasks; completes after one attempt. */
  CompletableFuture<Boolean> leaveNetworks() {
    return steps.leaveNetworks();
  }

  /** Returns the last output of a failed task, which may have been removed since. */
  CompletableFuture<AgentAnswer> output(AgentQuestion.ReadOutput question) {
    return steps.outputs().answer(question);
  }

  CompletableFuture<AgentAnswer> pullAhead(AgentQuestion.PullImage question) {
    return steps.images().answer(question);
  }

  /** Tells the task's controller that the managers have stored this report. */
  void reported(TaskReport report) {
    tell(report.id(), new TaskMessage.Reported(report));
  }

  private void spawn(StoredTask stored, Origin origin) {
    networks.put(stored.task());
    TaskId id = stored.task().id();
    Behavior<TaskMessage> controller =
        TaskController.create(steps, context.getSelf(), stored, origin);
    ActorRef<TaskMessage> ref = context.spawnAnonymous(controller);
    context.watchWith(ref, new AgentEvent.ControllerDied(id, ref));
    tasks.put(id, ref);
    if (SharedContainers.follows(stored.task())) {
      followers.add(id);
    }
  }

  /** Forwards a container event, and wakes the tasks that may share that container's namespaces. */
  void happened(TaskId id, Word word) {
    tell(id, word);
    followers.forEach(follower -> tell(follower, Word.LOOK));
  }

  boolean knows(TaskId task) {
    return tasks.containsKey(task);
  }

  boolean isEmpty() {
    return tasks.isEmpty();
  }

  void tell(TaskId id, TaskMessage message) {
    ActorRef<TaskMessage> task = tasks.get(id);
    if (task != null) {
      task.tell(message);
    }
  }

  void tellAll(Predicate<TaskId> which, TaskMessage message) {
    Set.copyOf(tasks.keySet()).stream().filter(which).forEach(id -> tell(id, message));
  }

  /** Passes on the containers' states. Removes unknown ones only if the task list is complete. */
  void listed(List<ContainerSummary> containers, boolean allKnown) {
    Set<TaskId> running = new HashSet<>();
    Set<TaskId> stopped = new HashSet<>();
    for (ContainerSummary container : containers) {
      String label = container.labels().getOrDefault(TaskLabels.TASK_ID, "");
      TaskId task = new TaskId(label.isEmpty() ? "none" : label);
      if (!knows(task) && allKnown) {
        monitor.tell(new EngineMonitor.Clear(container.name()));
      } else {
        (container.running() ? running : stopped).add(task);
      }
    }
    steps.stopFormerContainers();
    tellAll(running::contains, Word.RUNS);
    tellAll(stopped::contains, Word.LOOK);
    tellAll(id -> !running.contains(id) && !stopped.contains(id), Word.ABSENT);
  }

  void forget(TaskId task) {
    tasks.remove(task);
    followers.remove(task);
    networks.remove(task);
    steps.earlier().forget(task);
    releaseNetworks();
  }

  /**
   * Replaces a controller that failed because of a bug: the task is read from the store again, as
   * after a crash of the daemon. Does nothing if the controller stopped because its task was
   * removed.
   */
  void replace(AgentEvent.ControllerDied died) {
    if (died.controller().equals(tasks.get(died.task()))) {
      LOG.error("the controller of task {} failed", died.task());
      context.pipeToSelf(
          steps.reload(died.task()),
          (found, why) ->
              new AgentEvent.Reloaded(died.task(), why == null ? found : Optional.empty()));
    }
  }

  void reloaded(AgentEvent.Reloaded message) {
    message
        .stored()
        .ifPresentOrElse(stored -> spawn(stored, Origin.MANAGERS), () -> forget(message.task()));
  }
}
