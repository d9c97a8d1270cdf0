package io.skep.dispatcher;

import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Decides which part of the {@link NetworkFeed} each node needs. Immutable; all maps are by id.
 *
 * <p>A node is in a network while a task or plain container on it holds an address there. It needs
 * all nodes and networks, its own tasks, and the services and tasks of the networks that it is in.
 * For the routing mesh it also needs each service with ports there, and the nodes of its ready
 * tasks. Addresses in the ingress network carry no traffic, so no node gets them.
 */
final class NetworkScopes {
  private long version;
  private int port;
  private PMap<String, Peer> nodes = HashTreePMap.empty();
  private PMap<String, OverlayNetwork> networks = HashTreePMap.empty();
  private PMap<String, ServiceEndpoint> services = HashTreePMap.empty();
  private PMap<String, TaskEndpoint> tasks = HashTreePMap.empty();

  /** Services and tasks, by network. */
  private Groups endpoints = Groups.NONE;

  /** Tasks, by {@link #place}. */
  private Groups holders = Groups.NONE;

  private Groups nodesByNetwork = Groups.NONE;
  private Groups tasksByService = Groups.NONE;

  private NetworkScopes() {}

  /** Returns the scopes for everything that {@link NetworkFeed#all} has. */
  static NetworkScopes of(NetworkUpdate all) {
    return new NetworkScopes().with(all);
  }

  /** Returns the scopes after these changes. */
  NetworkScopes with(NetworkUpdate changes) {
    NetworkScopes next = new NetworkScopes();
    next.version = changes.version();
    next.port = changes.port();
    next.nodes = nodes;
    next.networks = networks;
    next.services = services;
    next.tasks = tasks;
    next.endpoints = endpoints;
    next.holders = holders;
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
    index(id, false);
    nodes = nodes.minus(id);
    networks = networks.minus(id);
    services = services.minus(id);
    tasks = tasks.minus(id);
  }

  private void put(ServiceEndpoint service) {
    index(service.id(), false);
    services = services.plus(service.id(), service);
    index(service.id(), true);
  }

  private void put(TaskEndpoint task) {
    Map<String, String> addresses = new TreeMap<>(task.addresses());
    addresses.keySet().removeIf(this::isIngress);
    index(task.id(), false);
    tasks = tasks.plus(task.id(), at(task, addresses));
    index(task.id(), true);
  }

  private boolean isIngress(String id) {
    OverlayNetwork network = networks.get(id);
    return network != null && network.ingress();
  }

  private void index(String id, boolean present) {
    networksOf(id).forEach(network -> endpoints = endpoints.with(network, id, present));
    TaskEndpoint task = tasks.get(id);
    if (task != null) {
      tasksByService = tasksByService.with(task.service(), id, present);
      for (String network : task.addresses().keySet()) {
        holders = holders.with(place(task.node(), network), id, present);
        nodesByNetwork = nodesByNetwork.with(network, task.node(), isIn(task.node(), network));
      }
    }
  }

  private static String place(String node, String network) {
    return node + " " + network;
  }

  /** Whether a task or plain container on a node holds an address in a network. */
  boolean isIn(String node, String network) {
    return !holders.of(place(node, network)).isEmpty();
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

  /** The ids of the services and tasks in a network. */
  Set<String> endpointsIn(String network) {
    return endpoints.of(network);
  }

  boolean isNodeOrNetwork(String id) {
    return nodes.containsKey(id) || networks.containsKey(id);
  }

  Set<String> tasksOf(String service) {
    return tasksByService.of(service);
  }

  Optional<TaskEndpoint> task(String id) {
    return Optional.ofNullable(tasks.get(id));
  }

  /** Whether a service has ports in the routing mesh. */
  boolean isPublished(String id) {
    ServiceEndpoint service = services.get(id);
    return service != null && !service.ports().isEmpty();
  }

  private boolean servesMesh(TaskEndpoint task) {
    return task.ready() && isPublished(task.service());
  }

  /**
   * Returns the nodes that need a service or task.
   *
   * @param everyNode is asked if all need it
   */
  Stream<String> audience(String id, Supplier<Stream<String>> everyNode) {
    TaskEndpoint task = tasks.get(id);
    if (isPublished(id) || (task != null && servesMesh(task))) {
      return everyNode.get();
    }
    Set<String> audience = new HashSet<>();
    networksOf(id).forEach(network -> audience.addAll(nodesByNetwork.of(network)));
    if (task != null) {
      audience.add(task.node());
    }
    return audience.stream();
  }

  /** Returns all that a node needs. */
  NetworkUpdate all(String node) {
    return new NetworkUpdate(
        version,
        true,
        false,
        port,
        List.copyOf(nodes.values()),
        List.copyOf(networks.values()),
        services.keySet().stream().flatMap(id -> serviceFor(node, id).stream()).toList(),
        tasks.keySet().stream().flatMap(id -> taskFor(node, id).stream()).toList(),
        List.of());
  }

  /** Returns what a node needs of a service; empty if nothing, or if the id is of another kind. */
  Optional<ServiceEndpoint> serviceFor(String node, String id) {
    ServiceEndpoint service = services.get(id);
    if (service == null) {
      return Optional.empty();
    }
    Map<String, List<String>> aliases = shared(node, service.aliases());
    if (aliases.isEmpty() && service.ports().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new ServiceEndpoint(
            id,
            service.name(),
            shared(node, service.virtualIps()),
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
    Map<String, String> addresses = shared(node, task.addresses());
    if (!addresses.isEmpty()) {
      return Optional.of(at(task, addresses));
    }
    return servesMesh(task)
        ? Optional.of(
            new TaskEndpoint(id, "", List.of(), task.service(), task.node(), Map.of(), true))
        : Optional.empty();
  }

  private <T> Map<String, T> shared(String node, Map<String, T> byNetwork) {
    Map<String, T> shared = new TreeMap<>(byNetwork);
    shared.keySet().removeIf(network -> !isIn(node, network));
    return shared;
  }

  private static TaskEndpoint at(TaskEndpoint task, Map<String, String> addresses) {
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
