package io.skep.diagnosis.network;

import io.skep.model.display.PlainText;
import io.skep.model.spec.NetworkMtu;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.TaskEnd;
import io.skep.protocol.TaskEnd.Lost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the tasks that each node probes in a network check, and reports the paths that lost
 * packets. A {@link TaskEnd} is an echo socket in a task's network namespace, and {@link Lost} is
 * an unanswered probe to one. "vxm" is the VXLAN device of the routing mesh.
 */
final class TaskPaths {
  /** A node probes the nodes after it in a ring, up to this limit, so that all nodes get probes. */
  static final int MAX_PROBES_PER_NODE = 256;

  private static final String HOSTS_DOCS = "docs/reference/hosts.md";

  private TaskPaths() {}

  /** A failed path. The port is like {@code 80/tcp}, or empty for an overlay network. */
  record BrokenPath(Peer from, Peer to, String port, NetworkFault fault) {
    /** Whether another fault between the same hosts explains this one. */
    boolean isExplainedBy(NetworkFault other) {
      Set<String> names = new HashSet<>(List.of(from.name(), to.name()));
      return names.contains(other.from()) && (other.to().isEmpty() || names.contains(other.to()));
    }
  }

  /**
   * Returns a node's probe targets: other nodes' tasks in its networks, and all tasks behind the
   * routing mesh. The map of each node's tasks must have the same order for all nodes.
   */
  static List<TaskEnd> probeTargets(String node, Map<String, List<TaskEnd>> tasksByNode) {
    Set<String> networks =
        tasksByNode.getOrDefault(node, List.of()).stream()
            .map(TaskEnd::network)
            .collect(Collectors.toSet());
    List<String> nodes = new ArrayList<>(tasksByNode.keySet());
    Collections.rotate(nodes, -nodes.indexOf(node) - 1);
    // The first task of each node and network comes before the second of any.
    List<TaskEnd> first = new ArrayList<>();
    List<TaskEnd> further = new ArrayList<>();
    for (int i = 0; i < nodes.size() && first.size() < MAX_PROBES_PER_NODE; i++) {
      Set<String> seen = new HashSet<>();
      for (TaskEnd end : tasksByNode.getOrDefault(nodes.get(i), List.of())) {
        if (end.behindMesh() || (networks.contains(end.network()) && !end.node().equals(node))) {
          (seen.add(end.network() + end.protocol()) ? first : further).add(end);
        }
      }
    }
    return Stream.concat(first.stream(), further.stream()).limit(MAX_PROBES_PER_NODE).toList();
  }

  /**
   * Returns one fault for each pair of nodes and each network or port. The {@code nodes} are those
   * that completed the check. All maps are keyed by node ID or network ID.
   */
  static List<BrokenPath> brokenPaths(
      Map<String, Peer> nodes,
      Map<String, List<Lost>> lostBySender,
      Map<String, List<String>> stoppedTasks,
      Map<String, String> networkNames) {
    Map<List<String>, BrokenPath> all = new LinkedHashMap<>();
    for (Peer from : nodes.values()) {
      for (Lost probe : lostBySender.getOrDefault(from.id(), List.of())) {
        TaskEnd end = probe.end();
        Peer to = nodes.get(end.node());
        if (to != null
            && !stoppedTasks.getOrDefault(to.id(), List.of()).contains(end.task())
            && !stoppedTasks.getOrDefault(from.id(), List.of()).contains(probe.client())) {
          String port = end.behindMesh() ? end.port() + "/" + end.protocol() : "";
          String network = networkNames.getOrDefault(end.network(), end.network());
          NetworkFault fault =
              new NetworkFault(
                  from.name(),
                  to.name(),
                  PlainText.line(problem(probe, port, network)),
                  remedy(probe));
          all.putIfAbsent(
              List.of(from.id(), to.id(), end.network(), port),
              new BrokenPath(from, to, port, fault));
        }
      }
    }
    return List.copyOf(all.values());
  }

  private static String problem(Lost probe, String port, String network) {
    String client =
        probe.end().behindMesh() ? "a client of the published port " + port : probe.client();
    String where =
        probe.end().behindMesh()
            ? ""
            : " in network %s (%s)".formatted(network, probe.end().protocol());
    return (probe.onlyLarge()
            ? "full-sized packets between %s and %s are lost%s"
            : "%s gets no answer from %s%s")
        .formatted(client, probe.end().task(), where);
  }

  private static String remedy(Lost probe) {
    if (probe.onlyLarge()) {
      return "create %s with a smaller --opt %s, or look for a filter of large packets on both hosts"
          .formatted(probe.end().behindMesh() ? "ingress" : "the network", NetworkMtu.OPTION);
    }
    return probe.end().behindMesh()
        ? "look for routing rules, routes and filters that catch vxm or the task's bridge: "
            + HOSTS_DOCS
        : "look for filters on both hosts and inside these containers: " + HOSTS_DOCS;
  }
}
