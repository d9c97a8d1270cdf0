package io.skep.dispatcher;

import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Splits a change of the network state into one update per node, with only what that node needs
 * according to {@link NetworkScopes}. It compares a changed object once for each node that needs
 * it, and a network's other objects only for a node that enters or leaves that network.
 */
final class ScopedChanges {
  private final NetworkScopes before;
  private final NetworkScopes after;
  private final NetworkUpdate changes;
  private final Supplier<Stream<String>> everyNode;

  /** Per node, the IDs of the services and tasks that may have changed for it. */
  private final Map<String, Set<String>> touched = new HashMap<>();

  /** Per node, the IDs of the peer nodes that may have changed for it. */
  private final Map<String, Set<String>> peers = new HashMap<>();

  /** The nodes that all other nodes have started or stopped needing. */
  private final Set<String> turned = new HashSet<>();

  /** The (node, network) pairs in which the node has entered or left the network. */
  private final Set<List<String>> crossings = new HashSet<>();

  /** The changed networks that any node may know or need. */
  private final Map<String, OverlayNetwork> networksForAll = new LinkedHashMap<>();

  /** Per node, the networks that it may have started to need. */
  private final Map<String, Set<String>> entered = new HashMap<>();

  private final List<String> goneForAll = new ArrayList<>();

  private ScopedChanges(
      NetworkScopes before,
      NetworkScopes after,
      NetworkUpdate changes,
      Supplier<Stream<String>> everyNode) {
    this.before = before;
    this.after = after;
    this.changes = changes;
    this.everyNode = everyNode;
  }

  /**
   * Returns the update for each node for which something has changed.
   *
   * @param after the scopes with the changes applied
   * @param everyNode the IDs of all nodes, for objects that every node needs
   */
  static Map<String, NetworkUpdate> byNode(
      NetworkScopes before,
      NetworkScopes after,
      NetworkUpdate changes,
      Supplier<Stream<String>> everyNode) {
    return new ScopedChanges(before, after, changes, everyNode).updates();
  }

  private Map<String, NetworkUpdate> updates() {
    changes.removed().stream().filter(before.networks()::contains).forEach(goneForAll::add);
    changes.networks().stream()
        .filter(each -> !after.isLarge() || each.ingress() || before.networks().contains(each.id()))
        .forEach(each -> networksForAll.put(each.id(), each));
    if (!networksForAll.isEmpty() || !goneForAll.isEmpty()) {
      everyNode.get().forEach(this::touchedFor);
    }
    changes.nodes().forEach(node -> changedNode(node.id()));
    changes.removed().stream().filter(before.nodes()::contains).forEach(this::changedNode);
    if (before.isLarge() != after.isLarge()) {
      everyNode.get().forEach(node -> peersFor(node).addAll(after.nodes()));
      everyNode.get().forEach(node -> entered.put(node, new HashSet<>(after.networks())));
    }
    changes.services().forEach(service -> changed(service.id()));
    changes.tasks().forEach(task -> changed(task.id()));
    changes.removed().forEach(this::changed);
    Map<String, NetworkUpdate> updates = new HashMap<>();
    touched.forEach((node, ids) -> updates.put(node, update(node, ids)));
    updates.values().removeIf(NetworkUpdate::isEmpty);
    return updates;
  }

  private void changedNode(String id) {
    boolean forAll = before.isKnownToAll(id) || after.isKnownToAll(id);
    (forAll
            ? everyNode.get()
            : Stream.concat(before.peersOf(id).stream(), after.peersOf(id).stream()))
        .forEach(node -> peersFor(node).add(id));
    if (after.isLarge() && !before.nodes().contains(id)) {
      peersFor(id).addAll(after.peersOf(id));
    }
  }

  private void changed(String id) {
    touch(id);
    if (before.isPublished(id) != after.isPublished(id)) {
      after.tasksOf(id).forEach(this::touch);
    }
    before.task(id).ifPresent(task -> touchNetworks(task, before, after));
    after.task(id).ifPresent(task -> touchNetworks(task, after, before));
  }

  private void touch(String id) {
    before.audience(id, everyNode).forEach(node -> touchedFor(node).add(id));
    after.audience(id, everyNode).forEach(node -> touchedFor(node).add(id));
    Stream.concat(before.task(id).stream(), after.task(id).stream())
        .map(TaskEndpoint::node)
        .filter(node -> before.isKnownToAll(node) != after.isKnownToAll(node) && turned.add(node))
        .forEach(node -> meet(node, after.nodes()));
  }

  /** Marks the node and the others as peers to be compared, in both directions. */
  private void meet(String node, Set<String> others) {
    peersFor(node).addAll(others);
    others.forEach(other -> peersFor(other).add(node));
  }

  private Set<String> peersFor(String node) {
    touchedFor(node);
    return peers.computeIfAbsent(node, key -> new HashSet<>());
  }

  /** Marks the contents of each network that the task's node is in only in {@code inside}. */
  private void touchNetworks(TaskEndpoint task, NetworkScopes inside, NetworkScopes other) {
    for (String network : task.addresses().keySet()) {
      if (!other.isIn(task.node(), network) && crossings.add(List.of(task.node(), network))) {
        touchedFor(task.node()).addAll(inside.endpointsIn(network));
        if (after.isLarge()) {
          meet(task.node(), inside.nodesIn(network));
          entered.computeIfAbsent(task.node(), key -> new HashSet<>()).add(network);
        }
      }
    }
  }

  private Set<String> touchedFor(String node) {
    return touched.computeIfAbsent(node, key -> new LinkedHashSet<>());
  }

  private NetworkUpdate update(String node, Set<String> ids) {
    List<ServiceEndpoint> services = new ArrayList<>();
    List<TaskEndpoint> tasks = new ArrayList<>();
    List<String> removed = new ArrayList<>(goneForAll);
    Map<String, OverlayNetwork> networks = new LinkedHashMap<>(networksForAll);
    for (String id : entered.getOrDefault(node, Set.of())) {
      after.networkFor(node, id).ifPresent(network -> networks.put(id, network));
    }
    List<Peer> nodes = new ArrayList<>();
    for (String id : peers.getOrDefault(node, Set.of())) {
      compare(id, before.peerFor(node, id), after.peerFor(node, id), nodes, removed);
    }
    for (String id : ids) {
      compare(id, before.serviceFor(node, id), after.serviceFor(node, id), services, removed);
      compare(id, before.taskFor(node, id), after.taskFor(node, id), tasks, removed);
    }
    return new NetworkUpdate(
        changes.version(),
        false,
        false,
        changes.port(),
        nodes,
        List.copyOf(networks.values()),
        services,
        tasks,
        removed);
  }

  private static <T> void compare(
      String id, Optional<T> was, Optional<T> is, List<T> changed, List<String> removed) {
    if (!was.equals(is)) {
      is.ifPresentOrElse(changed::add, () -> removed.add(id));
    }
  }
}
