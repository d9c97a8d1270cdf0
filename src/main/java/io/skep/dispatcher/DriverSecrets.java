package io.skep.dispatcher;

import io.skep.dispatcher.SecretRequests.Wanted;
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
 * Adds the values of secret drivers to assignments. Nothing waits for a driver: the task is sent at
 * once, and again with the answers. A value belongs to one task, and is kept in memory only until
 * that has its container. Not thread-safe; owned by the dispatcher.
 */
final class DriverSecrets {
  /** The drivers have answered for a task. It carries no values, as messages may be logged. */
  record Answered(TaskId task) implements DispatcherMessage {}

  private final SecretDrivers drivers;
  private final Consumer<Answered> answered;
  private final BiConsumer<AssignedTask, String> reject;
  private final Map<TaskId, DriverCalls> calls = new HashMap<>();

  /** Tasks with a container that has not started, whose files were lost with their host. */
  private final Set<TaskId> lacking = new HashSet<>();

  private final Set<NodeId> outdated = new HashSet<>();
  private @Nullable TaskId delivering;

  /**
   * Creates it without calls.
   *
   * @param answered is called on any thread
   * @param reject ends a task with an error in place of its agent
   */
  DriverSecrets(
      SecretDrivers drivers, Consumer<Answered> answered, BiConsumer<AssignedTask, String> reject) {
    this.drivers = drivers;
    this.answered = answered;
    this.reject = reject;
  }

  /** Notes what an agent can do and what it has lost, before it gets its tasks. */
  void registered(SwarmView view, NodeId node, @Nullable Release release, List<TaskId> lost) {
    if (release == null || !release.supports(Feature.SECRET_DRIVERS)) {
      outdated.add(node);
    } else {
      outdated.remove(node);
    }
    lost.stream()
        .filter(id -> Assignment.node(view, id).filter(node::equals).isPresent())
        .forEach(lacking::add);
    forgetSettled(view);
  }

  /** Returns the assignments as they are to be sent, and asks drivers for what is missing. */
  List<AssignedTask> supply(SwarmView view, List<AssignedTask> tasks) {
    return tasks.stream().flatMap(task -> supply(view, task).stream()).toList();
  }

  private Optional<AssignedTask> supply(SwarmView view, AssignedTask task) {
    TaskId id = task.id();
    List<Wanted> secrets = SecretRequests.wanted(view, task);
    if (secrets.isEmpty()) {
      lacking.remove(id);
      return Optional.of(task);
    }
    Task whole = inNeed(view, id).orElse(null);
    if (whole == null) {
      return Optional.of(task.in(task.met().bare()));
    }
    if (outdated.contains(task.nodeId())) {
      reject.accept(
          task, secrets.getFirst().failure("is unknown to the Skep on this node: upgrade it"));
      return Optional.empty();
    }
    DriverCalls asked =
        calls.computeIfAbsent(
            id,
            _ ->
                new DriverCalls(
                    drivers, secrets, task, whole, () -> answered.accept(new Answered(id))));
    if (id.equals(delivering) || whole.lacksContainer()) {
      return Optional.of(task.in(asked.addTo(task.met())));
    }
    // A task with a container gets its other payloads only in a delivery, so one has to follow.
    if (asked.isDone()) {
      answered.accept(new Answered(id));
    }
    return Optional.of(task.in(task.met().supplied(List.of(), DriverSupply.AWAITED)));
  }

  /** Returns the task if it can still use values. One that has started never gets others. */
  private Optional<Task> inNeed(SwarmView view, TaskId id) {
    return view.task(id)
        .map(Versioned::value)
        .filter(Task::isRunnable)
        .filter(
            task ->
                task.lacksContainer()
                    || (lacking.contains(id) && TaskState.RUNNING.isAfter(task.state())));
  }

  /** Passes on a task that is to be sent again, with all its payloads, if it still needs that. */
  void deliver(SwarmView view, TaskId id, Consumer<TaskId> send) {
    DriverCalls asked = calls.get(id);
    Task task = inNeed(view, id).orElse(null);
    if (task == null || (asked != null && !asked.isDone())) {
      return;
    }
    delivering = id;
    send.accept(id);
    delivering = null;
    if (asked != null && asked.hasFailed()) {
      calls.remove(id); // If the agent has missed it, the driver gets another chance.
    } else if (asked != null && !task.lacksContainer()) {
      calls.remove(id);
      lacking.remove(id);
    }
  }

  /** Drops the values, and ends the calls, of tasks that have no use for them any more. */
  void forgetSettled(SwarmView view) {
    for (TaskId id : List.copyOf(calls.keySet())) {
      if (inNeed(view, id).isEmpty()) {
        Optional.ofNullable(calls.remove(id)).ifPresent(DriverCalls::cancel);
      }
    }
    lacking.removeAll(lacking.stream().filter(id -> inNeed(view, id).isEmpty()).toList());
  }

  /** Ends all calls, as this node stops leading. */
  void close() {
    calls.values().forEach(DriverCalls::cancel);
    calls.clear();
  }
}
