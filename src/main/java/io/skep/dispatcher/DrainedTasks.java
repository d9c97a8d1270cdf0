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
 * Tasks that should stop, but may still get connections: their nodes are told only when all nodes
 * that know them send new connections elsewhere. So an update of a service loses no request. If
 * there is nowhere else, waiting would only make the outage longer.
 */
final class DrainedTasks {
  private static final Duration MIN_CONFIRMATION_TIMEOUT = Duration.ofSeconds(3);

  /** Says whether a node has applied all that it was sent up to a version of the networks. */
  interface Confirmations {
    boolean hasApplied(NodeId node, long version);
  }

  private record Waiting(long version, Instant until, Queue<NodeId> senders) {
    /** Forgets the nodes that have confirmed, so that each is asked about only until it has. */
    boolean isConfirmed(Confirmations nodes) {
      while (!senders.isEmpty() && nodes.hasApplied(senders.element(), version)) {
        senders.remove();
      }
      return senders.isEmpty();
    }
  }

  private final Map<TaskId, Waiting> waiting = new LinkedHashMap<>();

  /** How long to wait for nodes that do not answer. */
  private final Duration timeout;

  /** A node is waited for at least as long as it may be {@code silent} and stay in balancers. */
  DrainedTasks(Duration silent) {
    timeout = Collections.max(List.of(MIN_CONFIRMATION_TIMEOUT, silent));
  }

  /**
   * Whether a task must wait, because it took connections before this change and should stop now.
   * Tasks of a removed service need not wait.
   */
  static boolean mustWait(SwarmView before, SwarmView after, TaskId id) {
    Task old = before.task(id).map(Versioned::value).orElse(null);
    Task now = after.task(id).map(Versioned::value).orElse(null);
    return old != null
        && now != null
        && old.isRunning()
        && !old.heldAddresses().isEmpty()
        && !now.isWanted()
        && after.services().containsKey(now.serviceId());
  }

  /**
   * Lets a task wait until some nodes have applied this version of the networks.
   *
   * @param senders the nodes that could send it connections
   */
  void add(TaskId task, long version, Collection<NodeId> senders, Instant now) {
    waiting.put(task, new Waiting(version, now.plus(timeout), new ArrayDeque<>(senders)));
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  boolean contains(TaskId task) {
    return waiting.containsKey(task);
  }

  /** Removes and returns the tasks that need not wait any longer. */
  List<TaskId> release(SwarmView view, Confirmations nodes, Instant now) {
    Map<ServiceId, Boolean> served = new HashMap<>();
    List<TaskId> released = new ArrayList<>();
    waiting.forEach(
        (task, each) -> {
          boolean elsewhere =
              view.task(task)
                  .map(it -> it.value().serviceId())
                  .map(service -> served.computeIfAbsent(service, id -> isServed(view, id)))
                  .orElse(false);
          if (!elsewhere || each.isConfirmed(nodes) || !now.isBefore(each.until())) {
            released.add(task);
          }
        });
    released.forEach(waiting::remove);
    return released;
  }

  private static boolean isServed(SwarmView view, ServiceId service) {
    return view.tasksOf(service).stream()
        .flatMap(id -> view.task(id).stream())
        .map(Versioned::value)
        .filter(Task::isServing)
        .flatMap(task -> Optional.ofNullable(task.nodeId()).flatMap(view::node).stream())
        .anyMatch(node -> !node.value().isDown() && !node.value().isSilent());
  }
}
