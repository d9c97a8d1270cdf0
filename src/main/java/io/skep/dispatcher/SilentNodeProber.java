package io.skep.dispatcher;

import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.probe.TaskProbe.Liveness;
import io.skep.protocol.probe.TaskProber;
import io.skep.protocol.probe.TaskProber.Reply;
import io.skep.protocol.probe.TaskProber.Target;
import io.skep.state.SwarmView;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Probes the hosts of nodes that send no heartbeats, to learn which of their tasks still run and
 * whether the host has rebooted. A closed overlay (VXLAN) port indicates a reboot. Not thread-safe.
 */
final class SilentNodeProber implements AutoCloseable {
  private final TaskProber prober;

  /** Live nodes that are probed once, to learn how their port normally replies. */
  private final Set<NodeId> needBaseline = new HashSet<>();

  private final Set<NodeId> knownOpen = new HashSet<>();

  /** Nodes whose port seems closed even when healthy, as behind NAT, so it proves no reboot. */
  private final Set<NodeId> alwaysClosed = new HashSet<>();

  SilentNodeProber(TaskProber prober) {
    this.prober = prober;
  }

  /** Called when a node has applied its network settings; schedules its baseline probe. */
  void onNetworksApplied(SwarmView view, NodeId node) {
    if (!knownOpen.contains(node) && hasOverlayTasks(view, node)) {
      needBaseline.add(node);
    }
  }

  /** Probes the silent nodes, and returns the findings that have arrived, by task ID. */
  Map<String, Liveness> probe(SwarmView view, Set<NodeId> silent) {
    needBaseline.removeAll(silent);
    Set<String> nodes = new HashSet<>();
    silent.forEach(node -> nodes.add(node.value()));
    needBaseline.forEach(node -> nodes.add(node.value()));
    Map<String, Liveness> findings = prober.poll(nodes, node -> target(view, new NodeId(node)));
    for (NodeId node : List.copyOf(needBaseline)) {
      Reply reply = prober.lastReply(node.value());
      if (reply != Reply.PENDING) {
        needBaseline.remove(node);
        alwaysClosed.remove(node);
        (reply == Reply.PORT_CLOSED ? alwaysClosed : knownOpen).add(node);
      }
    }
    return findings;
  }

  /** Whether the host has lost the overlay networks of its tasks, as after a reboot. */
  boolean hasRebooted(SwarmView view, NodeId node) {
    return prober.lastReply(node.value()) == Reply.PORT_CLOSED
        && !alwaysClosed.contains(node)
        && hasOverlayTasks(view, node);
  }

  /** Whether the node is up, supports probes, and runs a task that has an overlay address. */
  private static boolean hasOverlayTasks(SwarmView view, NodeId node) {
    return view.node(node)
            .filter(it -> it.value().release().supports(Feature.TASK_PROBES))
            .isPresent()
        && NetworkFeed.peer(view, node).filter(peer -> !peer.down()).isPresent()
        && runningTasks(view, node).stream()
            .map(id -> view.task(id).orElseThrow().value())
            .anyMatch(task -> task.isRunnable() && !task.heldAddresses().isEmpty());
  }

  private static List<TaskId> runningTasks(SwarmView view, NodeId node) {
    return view.tasksOn(node).stream()
        .filter(
            id ->
                view.task(id).map(it -> it.value()).map(Task::state).orElse(TaskState.NEW)
                    == TaskState.RUNNING)
        .toList();
  }

  private static Optional<Target> target(SwarmView view, NodeId node) {
    List<String> tasks = runningTasks(view, node).stream().map(TaskId::value).toList();
    return NetworkFeed.peer(view, node)
        .map(Peer::address)
        .flatMap(address -> Target.of(address, NetworkFeed.overlayPort(view), tasks));
  }

  @Override
  public void close() {
    prober.close();
  }
}
