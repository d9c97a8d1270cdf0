package io.skep.dispatcher;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * Holds back the stop order of a task until all nodes that know the task send new connections
 * elsewhere, so that a service update loses no request. A task does not wait if no other task of
 * its service is serving, because that would only prolong the outage.
 */
final class DrainingTasks {
  private static final Duration MIN_CONFIRMATION_TIMEOUT = Duration.ofSeconds(3);

  /** Tells whether a node has applied all network updates up to a version. */
  interface Confirmations {
    boolean hasApplied(NodeId node, long version);
  }

  private record Waiting(long version, Instant deadline, Queue<NodeId> clientNodes) {
    /** Whether all client nodes have applied the version; removes those that have. */
    boolean isConfirmed(Confirmations nodes) {
      while (!clientNodes.isEmpty() && nodes.hasApplied(clientNodes.element(), version)) {
        clientNodes.remove();
      }
      return clientNodes.isEmpty();
    }
  }

  private final Map<TaskId, Waiting> waiting = new LinkedHashMap<>();
  private final Duration confirmationTimeout;

  /** {@code silenceTimeout} is how long an unresponsive node may stay in load balancers. */
  DrainingTasks(Duration silenceTimeout) {
    confirmationTimeout = Collections.max(List.of(MIN_CONFIRMATION_TIMEOUT, silenceTimeout));
  }

  /** Whether the task was taking connections and should now stop, and its service still exists. */
  static boolean mustWait(SwarmView before, SwarmView after, TaskId id) {
    Task old = before.task(id).map(Versioned::value).orElse(null);
    Task current = after.task(id).map(Versioned::value).orElse(null);
    return old != null
        && current != null
        && old.isRunning()
        && !old.heldAddresses().isEmpty()
        && !current.isWanted() // its desired state is no longer running
        && after.services().containsKey(current.serviceId());
  }

  /** Holds the task until the nodes of its possible clients have applied this network version. */
  void add(TaskId task, long version, Collection<NodeId> clientNodes, Instant now) {
    waiting.put(
        task, new Waiting(version, now.plus(confirmationTimeout), new ArrayDeque<>(clientNodes)));
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  boolean contains(TaskId task) {
    return waiting.containsKey(task);
  }

  /** Removes and returns the tasks that need not wait any longer. */
  List<TaskId> release(SwarmView view, Confirmations nodes, Instant now) {
    Map<ServiceId, Boolean> hasServingTask = new HashMap<>();
    List<TaskId> released = new ArrayList<>();
    waiting.forEach(
        (task, each) -> {
          boolean servedElsewhere =
              view.task(task)
                  .map(it -> it.value().serviceId())
                  .map(
                      service ->
                          hasServingTask.computeIfAbsent(service, id -> hasServingTask(view, id)))
                  .orElse(false);
          if (!servedElsewhere || each.isConfirmed(nodes) || !now.isBefore(each.deadline())) {
            released.add(task);
          }
        });
    released.forEach(waiting::remove);
    return released;
  }

  private static boolean hasServingTask(SwarmView view, ServiceId service) {
    return view.tasksOf(service).stream()
        .flatMap(id -> view.task(id).stream())
        .map(Versioned::value)
        .filter(Task::isServing)
        .flatMap(task -> Optional.ofNullable(task.nodeId()).flatMap(view::node).stream())
        // silent: it has stopped responding
        .anyMatch(node -> !node.value().isDown() && !node.value().isSilent());
  }
}
