package io.skep.dispatcher;

import io.skep.dispatcher.SecretRequests.DriverSecret;
import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.DriverSupply;
import io.skep.protocol.secret.SecretDrivers;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds the values from secret driver plugins to task assignments. Nothing waits for a driver: the
 * task is sent immediately, and again when the values arrive. A value belongs to one task, and is
 * kept in memory only until the task has its container. "Payloads" are the contents of all of a
 * task's secrets and configs. Not thread-safe; owned by the dispatcher.
 */
final class DriverSecrets {
  /** The drivers have answered for a task. Carries no values, because messages may be logged. */
  record Answered(TaskId task) implements DispatcherMessage {}

  private final SecretDrivers drivers;
  private final Consumer<Answered> onAnswered;
  private final BiConsumer<AssignedTask, String> reject;
  private final Map<TaskId, SecretDriverCalls> calls = new HashMap<>();

  /** Tasks whose container has not started, and whose node has lost their secret files. */
  private final Set<TaskId> tasksWithLostSecrets = new HashSet<>();

  private final Set<NodeId> nodesWithoutDrivers = new HashSet<>();
  private @Nullable TaskId delivering; // The task that deliver() is sending right now.

  /** {@code onAnswered} runs on any thread; {@code reject} fails a task on its agent's behalf. */
  DriverSecrets(
      SecretDrivers drivers,
      Consumer<Answered> onAnswered,
      BiConsumer<AssignedTask, String> reject) {
    this.drivers = drivers;
    this.onAnswered = onAnswered;
    this.reject = reject;
  }

  /** Records whether the agent's Skep release supports drivers, and which tasks lost secrets. */
  void onRegistered(SwarmView view, NodeId node, @Nullable Release release, List<TaskId> lost) {
    if (release == null || !release.supports(Feature.SECRET_DRIVERS)) {
      nodesWithoutDrivers.add(node);
    } else {
      nodesWithoutDrivers.remove(node);
    }
    lost.stream()
        .filter(id -> AssignmentBuilder.node(view, id).filter(node::equals).isPresent())
        .forEach(tasksWithLostSecrets::add);
    dropUnneeded(view);
  }

  /** Returns the assignments to send, and calls the drivers for the values that are missing. */
  List<AssignedTask> supply(SwarmView view, List<AssignedTask> tasks) {
    return tasks.stream().flatMap(task -> supply(view, task).stream()).toList();
  }

  private Optional<AssignedTask> supply(SwarmView view, AssignedTask task) {
    TaskId id = task.id();
    List<DriverSecret> secrets = SecretRequests.driverSecrets(view, task);
    if (secrets.isEmpty()) {
      tasksWithLostSecrets.remove(id);
      return Optional.of(task);
    }
    Task storedTask = taskNeedingValues(view, id).orElse(null);
    if (storedTask == null) {
      return Optional.of(task.withDependencies(task.dependencies().withoutPayloads()));
    }
    if (nodesWithoutDrivers.contains(task.nodeId())) {
      reject.accept(
          task, secrets.getFirst().failure("is unknown to the Skep on this node: upgrade it"));
      return Optional.empty();
    }
    SecretDriverCalls taskCalls =
        calls.computeIfAbsent(
            id,
            _ ->
                new SecretDriverCalls(
                    drivers, secrets, task, storedTask, () -> onAnswered.accept(new Answered(id))));
    if (id.equals(delivering) || storedTask.lacksContainer()) {
      return Optional.of(task.withDependencies(taskCalls.addTo(task.dependencies())));
    }
    // A task with a container gets its other payloads only through deliver(), so trigger that.
    if (taskCalls.isDone()) {
      onAnswered.accept(new Answered(id));
    }
    return Optional.of(
        task.withDependencies(task.dependencies().withPayloads(List.of(), DriverSupply.PENDING)));
  }

  /** Returns the task if it can still use secret values; a started task never gets new ones. */
  private Optional<Task> taskNeedingValues(SwarmView view, TaskId id) {
    return view.task(id)
        .map(Versioned::value)
        .filter(Task::isRunnable) // should run, and has not ended
        .filter(
            task ->
                task.lacksContainer()
                    || (tasksWithLostSecrets.contains(id)
                        && TaskState.RUNNING.isAfter(task.state())));
  }

  /** Resends the task through {@code send}, with all its payloads, if it still needs them. */
  void deliver(SwarmView view, TaskId id, Consumer<TaskId> send) {
    SecretDriverCalls taskCalls = calls.get(id);
    Task task = taskNeedingValues(view, id).orElse(null);
    if (task == null || (taskCalls != null && !taskCalls.isDone())) {
      return;
    }
    delivering = id;
    send.accept(id);
    delivering = null;
    if (taskCalls != null && taskCalls.hasFailed()) {
      calls.remove(id); // If the agent misses the failure, the driver is called again.
    } else if (taskCalls != null && !task.lacksContainer()) {
      calls.remove(id);
      tasksWithLostSecrets.remove(id);
    }
  }

  /** Drops the values, and cancels the calls, of tasks that no longer need them. */
  void dropUnneeded(SwarmView view) {
    for (TaskId id : List.copyOf(calls.keySet())) {
      if (taskNeedingValues(view, id).isEmpty()) {
        Optional.ofNullable(calls.remove(id)).ifPresent(SecretDriverCalls::cancel);
      }
    }
    tasksWithLostSecrets.removeAll(
        tasksWithLostSecrets.stream().filter(id -> taskNeedingValues(view, id).isEmpty()).toList());
  }

  void cancelAll() {
    calls.values().forEach(SecretDriverCalls::cancel);
    calls.clear();
  }
}
