package io.skep.dispatcher;

import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * Decides which part of the network state ({@link NetworkFeed}) each node needs. Immutable; all
 * maps are keyed by ID.
 *
 * <p>A node is in a network while a task or standalone container on it has an address there. The
 * node needs all networks, its own tasks, and the services and tasks of the networks that it is in.
 * For the routing mesh it also needs each service with published ports, and the nodes of that
 * service's ready tasks. Addresses in the ingress network carry no traffic, so no node gets them.
 *
 * <p>In a small swarm a node learns of all other nodes. In a large swarm it learns only of those
 * with which it can exchange traffic: the nodes in its networks, and the nodes with tasks behind
 * the routing mesh. The latter learn of all nodes, because any node may send them connections.
 * Also, a node of a large swarm learns of a network only when it enters the network, and keeps it
 * until the network is removed.
 */
final class NetworkScopes {
  static final int SMALL_SWARM_SIZE = 256;

  private final int smallSwarmSize;
  private long version;
  private int vxlanPort;
  private PMap<String, Peer> nodes = HashTreePMap.empty();
  private PMap<String, OverlayNetwork> networks = HashTreePMap.empty();
  private PMap<String, ServiceEndpoint> services = HashTreePMap.empty();
  private PMap<String, TaskEndpoint> tasks = HashTreePMap.empty();
  private IdMultimap endpointsByNetwork = IdMultimap.EMPTY;

  /** The tasks that have an address, by node and network. */
  private IdMultimap tasksByNodeAndNetwork = IdMultimap.EMPTY;

  private IdMultimap nodesByNetwork = IdMultimap.EMPTY;
  private IdMultimap tasksByService = IdMultimap.EMPTY;
  private IdMultimap networksByNode = IdMultimap.EMPTY;
  private IdMultimap tasksByNode = IdMultimap.EMPTY;
  private PSet<String> publishedServices = HashTreePSet.empty();

  /** The tasks with an address in the ingress network, which they keep until they have stopped. */
  private PSet<String> inIngress = HashTreePSet.empty();

  /** The tasks behind the routing mesh, by node. */
  private IdMultimap behindMesh = IdMultimap.EMPTY;

  private NetworkScopes(int smallSwarmSize) {
    this.smallSwarmSize = smallSwarmSize;
  }

  static NetworkScopes of(NetworkUpdate fullState, int smallSwarmSize) {
    return new NetworkScopes(smallSwarmSize).with(fullState);
  }

  NetworkScopes with(NetworkUpdate changes) {
    NetworkScopes next = new NetworkScopes(smallSwarmSize);
    next.networksByNode = networksByNode;
    next.tasksByNode = tasksByNode;
    next.publishedServices = publishedServices;
    next.inIngress = inIngress;
    next.behindMesh = behindMesh;
    next.version = changes.version();
    next.vxlanPort = changes.port();
    next.nodes = nodes;
    next.networks = networks;
    next.services = services;
    next.tasks = tasks;
    next.endpointsByNetwork = endpointsByNetwork;
    next.tasksByNodeAndNetwork = tasksByNodeAndNetwork;
    next.nodesByNetwork = nodesByNetwork;
    next.tasksByService = tasksByService;
    changes.removed().forEach(next::remove);
    changes.nodes().forEach(node -> next.nodes = next.nodes.plus(node.id(), node));
    changes.networks().forEach(each -> next.networks = next.networks.plus(each.id(), each));
    changes.services().forEach(next::put);
    changes.tasks().forEach(next::put);
    return next;
  }

  private void remove(String id) {
    setIndexed(id, false);
    nodes = nodes.minus(id);
    networks = networks.minus(id);
    services = services.minus(id);
    tasks = tasks.minus(id);
    inIngress = inIngress.minus(id);
    setPublished(id, false);
  }

  private void put(ServiceEndpoint service) {
    setIndexed(service.id(), false);
    services = services.plus(service.id(), service);
    setIndexed(service.id(), true);
    setPublished(service.id(), !service.ports().isEmpty());
  }

  private void setPublished(String service, boolean hasPorts) {
    if (hasPorts != isPublished(service)) {
      publishedServices =
          hasPorts ? publishedServices.plus(service) : publishedServices.minus(service);
      tasksOf(service).forEach(task -> setIndexed(task, true));
    }
  }

  private void put(TaskEndpoint task) {
    Map<String, String> addresses = new TreeMap<>(task.addresses());
    boolean isInIngress = addresses.keySet().removeIf(this::isIngress);
    setIndexed(task.id(), false);
    inIngress = isInIngress ? inIngress.plus(task.id()) : inIngress.minus(task.id());
    tasks = tasks.plus(task.id(), withAddresses(task, addresses));
    setIndexed(task.id(), true);
  }

  private boolean isIngress(String id) {
    OverlayNetwork network = networks.get(id);
    return network != null && network.ingress();
  }

  /** Adds a service or task to the lookup maps, or removes it from them. */
  private void setIndexed(String id, boolean present) {
    networksOf(id)
        .forEach(network -> endpointsByNetwork = endpointsByNetwork.with(network, id, present));
    TaskEndpoint task = tasks.get(id);
    if (task != null) {
      tasksByService = tasksByService.with(task.service(), id, present);
      tasksByNode = tasksByNode.with(task.node(), id, present);
      boolean isBehindMesh = inIngress.contains(id) || isPublished(task.service());
      behindMesh = behindMesh.with(task.node(), id, present && isBehindMesh);
      for (String network : task.addresses().keySet()) {
        tasksByNodeAndNetwork = tasksByNodeAndNetwork.with(key(task.node(), network), id, present);
        boolean isIn = isIn(task.node(), network);
        nodesByNetwork = nodesByNetwork.with(network, task.node(), isIn);
        networksByNode = networksByNode.with(task.node(), network, isIn);
      }
    }
  }

  private static String key(String node, String network) {
    return node + " " + network;
  }

  boolean isIn(String node, String network) {
    return !tasksByNodeAndNetwork.get(key(node, network)).isEmpty();
  }

  /** The networks of a service or task; none for any other id. */
  private Set<String> networksOf(String id) {
    ServiceEndpoint service = services.get(id);
    TaskEndpoint task = tasks.get(id);
    if (service != null) {
      return service.aliases().keySet();
    }
    return task == null ? Set.of() : task.addresses().keySet();
  }

  Set<String> endpointsIn(String network) {
    return endpointsByNetwork.get(network);
  }

  Set<String> nodes() {
    return nodes.keySet();
  }

  Set<String> nodesIn(String network) {
    return nodesByNetwork.get(network);
  }

  boolean isLarge() {
    return nodes.size() > smallSwarmSize;
  }

  /** Whether the node needs all other nodes, and they all need it. */
  boolean isKnownToAll(String node) {
    return !isLarge() || !behindMesh.get(node).isEmpty();
  }

  /** Returns the nodes that this node needs, which are also the nodes that need it. */
  Set<String> peersOf(String node) {
    if (isKnownToAll(node)) {
      return nodes();
    }
    Set<String> peers = new HashSet<>(behindMesh.members().keySet());
    networksByNode.get(node).forEach(network -> peers.addAll(nodesIn(network)));
    peers.add(node);
    return peers;
  }

  Set<String> networks() {
    return networks.keySet();
  }

  /** Returns the network if the node needs it. */
  Optional<OverlayNetwork> networkFor(String node, String id) {
    return Optional.ofNullable(networks.get(id))
        .filter(
            network -> !isLarge() || network.ingress() || networksByNode.get(node).contains(id));
  }

  /** Returns the peer if the node needs it; empty also if the ID is not that of a node. */
  Optional<Peer> peerFor(String node, String id) {
    return Optional.ofNullable(nodes.get(id))
        .filter(
            peer ->
                node.equals(id)
                    || isKnownToAll(node)
                    || isKnownToAll(id)
                    || !Collections.disjoint(networksByNode.get(node), networksByNode.get(id)));
  }

  Set<String> tasksOf(String service) {
    return tasksByService.get(service);
  }

  Optional<TaskEndpoint> task(String id) {
    return Optional.ofNullable(tasks.get(id));
  }

  boolean isPublished(String id) {
    return publishedServices.contains(id);
  }

  private boolean servesMesh(TaskEndpoint task) {
    return task.ready() && isPublished(task.service());
  }

  /** Returns the nodes that need a service or task; {@code everyNode} if all need it. */
  Stream<String> nodesThatNeed(String id, Supplier<Stream<String>> everyNode) {
    TaskEndpoint task = tasks.get(id);
    if (isPublished(id) || (task != null && servesMesh(task))) {
      return everyNode.get();
    }
    Set<String> audience = new HashSet<>();
    networksOf(id).forEach(network -> audience.addAll(nodesByNetwork.get(network)));
    if (task != null) {
      audience.add(task.node());
    }
    return audience.stream();
  }

  NetworkUpdate fullUpdate(String node) {
    Set<String> ids = new HashSet<>(tasksByNode.get(node));
    networksByNode.get(node).forEach(network -> ids.addAll(endpointsIn(network)));
    ids.addAll(publishedServices);
    publishedServices.forEach(service -> ids.addAll(tasksOf(service)));
    return new NetworkUpdate(
        version,
        true,
        false,
        vxlanPort,
        peersOf(node).stream().map(nodes::get).filter(Objects::nonNull).toList(),
        networks.keySet().stream().flatMap(id -> networkFor(node, id).stream()).toList(),
        ids.stream().flatMap(id -> serviceFor(node, id).stream()).toList(),
        ids.stream().flatMap(id -> taskFor(node, id).stream()).toList(),
        List.of());
  }

  /** Returns what a node needs of a service; empty if nothing, or if the id is of another kind. */
  Optional<ServiceEndpoint> serviceFor(String node, String id) {
    ServiceEndpoint service = services.get(id);
    if (service == null) {
      return Optional.empty();
    }
    Map<String, List<String>> aliases = inNetworksOf(node, service.aliases());
    if (aliases.isEmpty() && service.ports().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new ServiceEndpoint(
            id,
            service.name(),
            inNetworksOf(node, service.virtualIps()),
            aliases,
            service.ports(),
            service.masquerade(),
            service.publishing()));
  }

  /** Returns what a node needs of a task; empty if nothing, or if the id is of another kind. */
  Optional<TaskEndpoint> taskFor(String node, String id) {
    TaskEndpoint task = tasks.get(id);
    if (task == null || task.node().equals(node)) {
      return Optional.ofNullable(task);
    }
    Map<String, String> addresses = inNetworksOf(node, task.addresses());
    if (!addresses.isEmpty()) {
      return Optional.of(withAddresses(task, addresses));
    }
    return servesMesh(task)
        ? Optional.of(
            new TaskEndpoint(id, "", List.of(), task.service(), task.node(), Map.of(), true))
        : Optional.empty();
  }

  private <T> Map<String, T> inNetworksOf(String node, Map<String, T> byNetwork) {
    Map<String, T> shared = new TreeMap<>(byNetwork);
    shared.keySet().removeIf(network -> !isIn(node, network));
    return shared;
  }

  private static TaskEndpoint withAddresses(TaskEndpoint task, Map<String, String> addresses) {
    return new TaskEndpoint(
        task.id(),
        task.name(),
        task.aliases(),
        task.service(),
        task.node(),
        addresses,
        task.ready());
  }
}
