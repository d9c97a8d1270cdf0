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
 * according to {@link NetworkScopes}; in a "large" swarm, that is not all peers and networks. First
 * marks, per node, the objects that may have changed ("dirty"), then compares only those. All
 * objects of a network are marked only for a node that enters or leaves that network (gets its
 * first or loses its last task there). An "endpoint" is a service or a task.
 */
final class ScopedChanges {
  private final NetworkScopes before;
  private final NetworkScopes after;
  private final NetworkUpdate changes;
  private final Supplier<Stream<String>> allNodeIds;

  /** Per node, the IDs of the services and tasks that may have changed for it. */
  private final Map<String, Set<String>> dirtyEndpoints = new HashMap<>();

  /** Per node, the IDs of the peer nodes that may have changed for it. */
  private final Map<String, Set<String>> dirtyPeers = new HashMap<>();

  /** The nodes that all other nodes have started or stopped needing ("known to all"). */
  private final Set<String> visibilityChanged = new HashSet<>();

  /** The (node, network) pairs in which the node has entered or left the network. */
  private final Set<List<String>> membershipChanges = new HashSet<>();

  /** The changed networks that are sent to every node. */
  private final Map<String, OverlayNetwork> networksForAll = new LinkedHashMap<>();

  /** Per node, the networks that it may have started to need. */
  private final Map<String, Set<String>> enteredNetworks = new HashMap<>();

  private final List<String> removedNetworks = new ArrayList<>();

  private ScopedChanges(
      NetworkScopes before,
      NetworkScopes after,
      NetworkUpdate changes,
      Supplier<Stream<String>> allNodeIds) {
    this.before = before;
    this.after = after;
    this.changes = changes;
    this.allNodeIds = allNodeIds;
  }

  /** Returns the update for each node for which something has changed. */
  static Map<String, NetworkUpdate> byNode(
      NetworkScopes before,
      NetworkScopes after,
      NetworkUpdate changes,
      Supplier<Stream<String>> allNodeIds) {
    return new ScopedChanges(before, after, changes, allNodeIds).updates();
  }

  private Map<String, NetworkUpdate> updates() {
    changes.removed().stream().filter(before.networks()::contains).forEach(removedNetworks::add);
    changes.networks().stream()
        .filter(each -> !after.isLarge() || each.ingress() || before.networks().contains(each.id()))
        .forEach(each -> networksForAll.put(each.id(), each));
    if (!networksForAll.isEmpty() || !removedNetworks.isEmpty()) {
      allNodeIds.get().forEach(this::dirtyEndpointsOf);
    }
    changes.nodes().forEach(node -> markNode(node.id()));
    changes.removed().stream().filter(before.nodes()::contains).forEach(this::markNode);
    if (before.isLarge() != after.isLarge()) {
      allNodeIds.get().forEach(node -> dirtyPeersOf(node).addAll(after.nodes()));
      allNodeIds.get().forEach(node -> enteredNetworks.put(node, new HashSet<>(after.networks())));
    }
    changes.services().forEach(service -> markEndpoint(service.id()));
    changes.tasks().forEach(task -> markEndpoint(task.id()));
    changes.removed().forEach(this::markEndpoint);
    Map<String, NetworkUpdate> updates = new HashMap<>();
    dirtyEndpoints.forEach((node, ids) -> updates.put(node, update(node, ids)));
    updates.values().removeIf(NetworkUpdate::isEmpty);
    return updates;
  }

  private void markNode(String id) {
    boolean forAll = before.isKnownToAll(id) || after.isKnownToAll(id);
    (forAll
            ? allNodeIds.get()
            : Stream.concat(before.peersOf(id).stream(), after.peersOf(id).stream()))
        .forEach(node -> dirtyPeersOf(node).add(id));
    if (after.isLarge() && !before.nodes().contains(id)) {
      dirtyPeersOf(id).addAll(after.peersOf(id));
    }
  }

  private void markEndpoint(String id) {
    markWhereNeeded(id);
    if (before.isPublished(id) != after.isPublished(id)) { // whether it has published ports
      after.tasksOf(id).forEach(this::markWhereNeeded);
    }
    before.task(id).ifPresent(task -> markNetworks(task, before, after));
    after.task(id).ifPresent(task -> markNetworks(task, after, before));
  }

  private void markWhereNeeded(String id) {
    before.nodesThatNeed(id, allNodeIds).forEach(node -> dirtyEndpointsOf(node).add(id));
    after.nodesThatNeed(id, allNodeIds).forEach(node -> dirtyEndpointsOf(node).add(id));
    Stream.concat(before.task(id).stream(), after.task(id).stream())
        .map(TaskEndpoint::node)
        .filter(
            node ->
                before.isKnownToAll(node) != after.isKnownToAll(node)
                    && visibilityChanged.add(node))
        .forEach(node -> markPeers(node, after.nodes()));
  }

  /** Marks the node and the others as peers to be compared, in both directions. */
  private void markPeers(String node, Set<String> others) {
    dirtyPeersOf(node).addAll(others);
    others.forEach(other -> dirtyPeersOf(other).add(node));
  }

  private Set<String> dirtyPeersOf(String node) {
    dirtyEndpointsOf(node); // creates the entry that makes updates() visit the node
    return dirtyPeers.computeIfAbsent(node, key -> new HashSet<>());
  }

  /** Marks the contents of networks that the task's node is in on only one side of the change. */
  private void markNetworks(TaskEndpoint task, NetworkScopes inside, NetworkScopes outside) {
    for (String network : task.addresses().keySet()) {
      if (!outside.isIn(task.node(), network)
          && membershipChanges.add(List.of(task.node(), network))) {
        dirtyEndpointsOf(task.node()).addAll(inside.endpointsIn(network));
        if (after.isLarge()) {
          markPeers(task.node(), inside.nodesIn(network));
          enteredNetworks.computeIfAbsent(task.node(), key -> new HashSet<>()).add(network);
        }
      }
    }
  }

  private Set<String> dirtyEndpointsOf(String node) {
    return dirtyEndpoints.computeIfAbsent(node, key -> new LinkedHashSet<>());
  }

  private NetworkUpdate update(String node, Set<String> ids) {
    List<ServiceEndpoint> services = new ArrayList<>();
    List<TaskEndpoint> tasks = new ArrayList<>();
    List<String> removed = new ArrayList<>(removedNetworks);
    Map<String, OverlayNetwork> networks = new LinkedHashMap<>(networksForAll);
    for (String id : enteredNetworks.getOrDefault(node, Set.of())) {
      after.networkFor(node, id).ifPresent(network -> networks.put(id, network));
    }
    List<Peer> nodes = new ArrayList<>();
    for (String id : dirtyPeers.getOrDefault(node, Set.of())) {
      compare(id, before.peerFor(node, id), after.peerFor(node, id), nodes, removed);
    }
    for (String id : ids) {
      compare(id, before.serviceFor(node, id), after.serviceFor(node, id), services, removed);
      compare(id, before.taskFor(node, id), after.taskFor(node, id), tasks, removed);
    }
    return new NetworkUpdate(
        changes.version(), // The flags say: not the complete state, and no more parts follow.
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
      String id,
      Optional<T> oldValue,
      Optional<T> newValue,
      List<T> changed,
      List<String> removed) {
    if (!oldValue.equals(newValue)) {
      newValue.ifPresentOrElse(changed::add, () -> removed.add(id));
    }
  }
}
