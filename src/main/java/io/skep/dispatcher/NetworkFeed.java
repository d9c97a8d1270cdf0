package io.skep.dispatcher;

import io.skep.entity.cluster.Cluster;
import io.skep.entity.network.Network;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.Default;
import io.skep.model.Feature;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.ObservedContainer;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.IpBlock;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import io.skep.state.AddressAllocations;
import io.skep.state.Endpoints;
import io.skep.state.FixedAddresses;
import io.skep.state.LoggedEvent;
import io.skep.state.NetworkAddresses;
import io.skep.state.SharedObjects;
import io.skep.state.SlotAddresses;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes what nodes must know about the swarm's networks: nodes, overlay networks, services and
 * task endpoints. Each object is a function of the view, so changes are found by comparing the
 * views before and after the events. {@link NetworkScopes} decides which node gets what.
 */
public final class NetworkFeed {
  /** The label of services whose tasks see a node's address instead of the client's. */
  static final String MASQUERADE = "io.skep.mesh.masquerade";

  /** The registered port of VXLAN. */
  private static final int DEFAULT_PORT = 4789;

  private NetworkFeed() {}

  /**
   * Whether nodes need network state at all: a service has an address, or a user-defined overlay
   * network exists.
   */
  static boolean isNeeded(SwarmView view) {
    SharedObjects shared = view.shared();
    return !shared.addresses().services().isEmpty()
        || shared.addresses().networks().keySet().stream()
            .anyMatch(network -> !shared.ingress().equals(Optional.of(network)));
  }

  /** Returns the complete network state. */
  public static NetworkUpdate all(SwarmView view) {
    Parts parts = new Parts();
    view.nodes().keySet().forEach(id -> node(view, id).ifPresent(parts.nodes::add));
    view.shared()
        .networks()
        .keySet()
        .forEach(id -> network(view, id).ifPresent(parts.networks::add));
    view.services().keySet().forEach(id -> service(view, id).ifPresent(parts.services::add));
    view.tasks().keySet().forEach(id -> task(view, id).ifPresent(parts.tasks::add));
    view.shared().networks().keySet().forEach(id -> parts.tasks.addAll(containers(view, id)));
    return parts.update(view, true);
  }

  /** Returns an update that makes the node drop all network state that it was sent before. */
  static NetworkUpdate nothing(SwarmView view, NodeId node) {
    Parts parts = new Parts();
    node(view, node).ifPresent(parts.nodes::add); // An agent waits until it knows its own node.
    return parts.update(view, true);
  }

  /** Returns what these events changed. */
  public static NetworkUpdate changes(SwarmView before, SwarmView after, List<LoggedEvent> events) {
    Parts parts = new Parts();
    Set<String> seen = new HashSet<>();
    Set<NetworkId> networks = new LinkedHashSet<>();
    Set<ServiceId> services = new LinkedHashSet<>();
    Set<TaskId> tasks = new LinkedHashSet<>();
    for (LoggedEvent event : events) {
      String id = event.id();
      if (!seen.add(event.persistenceId())) {
        continue;
      }
      switch (event.kind()) {
        case NODE -> {
          NodeId node = new NodeId(id);
          Optional<Peer> was = node(before, node);
          Optional<Peer> is = node(after, node);
          parts.add(id, was, is, parts.nodes::add);
          if (!was.map(Peer::name).equals(is.map(Peer::name))) {
            tasks.addAll(after.tasksOn(node)); // Task host names may contain the node's name.
          }
          if (after.node(node).isEmpty()) {
            // The removed node's standalone containers are gone.
            networks.addAll(after.shared().networks().keySet());
          }
        }
        case NETWORK -> networks.add(new NetworkId(id));
        case SERVICE -> {
          ServiceId service = new ServiceId(id);
          services.add(service);
          if (!before
              .shared()
              .addresses()
              .of(service)
              .equals(after.shared().addresses().of(service))) {
            // Task aliases depend on the service's virtual IPs.
            tasks.addAll(after.tasksOf(service));
          }
        }
        case TASK -> {
          tasks.add(new TaskId(id));
          after
              .task(new TaskId(id))
              .or(() -> before.task(new TaskId(id)))
              .map(Versioned::value)
              .filter(task -> ComposeService.is(task.spec()))
              .ifPresent(
                  task -> {
                    services.add(task.serviceId());
                    tasks.addAll(new SlotAddresses(after).sharers(task));
                  });
        }
        case SWARM -> {
          if (before.has(Default.COMPOSE_CONTAINERS) != after.has(Default.COMPOSE_CONTAINERS)) {
            tasks.addAll(after.tasks().keySet()); // Task aliases depend on this default.
          }
          if (before.allows(Feature.HOST_MTU) != after.allows(Feature.HOST_MTU)) {
            after.nodes().keySet().forEach(each -> node(after, each).ifPresent(parts.nodes::add));
          }
        }
        case SECRET,
            CONFIG,
            VOLUME,
            SUBSCRIPTION,
            DEPLOYMENT,
            MOVE,
            DATA,
            REQUEST,
            REFUSAL,
            ACCESS,
            EXEC,
            HISTORY,
            TERM -> {
          // These events do not affect networks.
        }
      }
    }
    for (NetworkId id : networks) {
      parts.add(id.value(), network(before, id), network(after, id), parts.networks::add);
      parts.containers(containers(before, id), containers(after, id));
    }
    services.forEach(
        id -> parts.add(id.value(), service(before, id), service(after, id), parts.services::add));
    tasks.addAll(UnreadyTasks.beside(before, after, tasks));
    tasks.forEach(id -> parts.add(id.value(), task(before, id), task(after, id), parts.tasks::add));
    return parts.update(after, false);
  }

  /** The UDP port of overlay networks. */
  public static int port(SwarmView view) {
    Versioned<Cluster> cluster = view.cluster();
    long port = cluster == null ? 0 : cluster.value().dataPathPort();
    return port == 0 ? DEFAULT_PORT : (int) port;
  }

  private static final class Parts {
    final List<Peer> nodes = new ArrayList<>();
    final List<OverlayNetwork> networks = new ArrayList<>();
    final List<ServiceEndpoint> services = new ArrayList<>();
    final List<TaskEndpoint> tasks = new ArrayList<>();
    final List<String> removed = new ArrayList<>();

    <T> void add(String id, Optional<T> before, Optional<T> after, Consumer<T> kind) {
      if (before.isPresent() && after.isEmpty()) {
        removed.add(id);
      } else if (!before.equals(after)) {
        after.ifPresent(kind);
      }
    }

    void containers(List<TaskEndpoint> before, List<TaskEndpoint> after) {
      Map<String, TaskEndpoint> gone = new LinkedHashMap<>();
      before.forEach(each -> gone.put(each.id(), each));
      for (TaskEndpoint each : after) {
        if (!each.equals(gone.remove(each.id()))) {
          tasks.add(each);
        }
      }
      removed.addAll(gone.keySet());
    }

    NetworkUpdate update(SwarmView view, boolean complete) {
      return new NetworkUpdate(
          view.index(), complete, false, port(view), nodes, networks, services, tasks, removed);
    }
  }

  /** Returns the node as its peers see it; empty if it has no routing mesh number yet. */
  public static Optional<Peer> node(SwarmView view, NodeId id) {
    Node node = view.node(id).map(Versioned::value).orElse(null);
    Optional<Integer> number = view.shared().nodeNumbers().of(id);
    if (node == null || number.isEmpty()) {
      return Optional.empty();
    }
    NodeDescription description = node.description();
    String name = description == null ? null : description.hostname();
    String own = description == null ? null : description.dataPathAddress();
    String address = text(own == null ? node.status().address() : own);
    EngineDescription engine = description == null ? null : description.engine();
    Map<String, String> labels = engine == null ? null : engine.labels();
    boolean apart = labels != null && labels.containsKey(NodeDescription.APART);
    return Optional.of(
        new Peer(
            id.value(),
            text(name),
            plain(address),
            number.get(),
            node.isDown() || apart,
            text(description == null ? null : description.tunnelKey()),
            node.isOutOfReach(),
            view.allows(Feature.HOST_MTU) ? NodeDescription.mtu(description) : 0));
  }

  /** Formats an IPv6 address as the kernel does; empty for one that only its own host can use. */
  private static String plain(String address) {
    try {
      return address.contains(":") ? IpBlock.text(IpBlock.first(address + "/128")) : address;
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  private static String text(@Nullable String text) {
    return Objects.requireNonNullElse(text, "");
  }

  /** Returns an overlay network as nodes see it; empty for other kinds of network. */
  public static Optional<OverlayNetwork> network(SwarmView view, NetworkId id) {
    Versioned<Network> entry = view.shared().networks().get(id);
    NetworkAddresses addresses = view.shared().addresses().of(id).orElse(null);
    if (entry == null || addresses == null) {
      return Optional.empty();
    }
    Network network = entry.value();
    return Optional.of(
        new OverlayNetwork(
            id.value(),
            network.name(),
            addresses.vxlan(),
            addresses.pools(),
            network.spec().internal(),
            network.spec().ingress(),
            Objects.requireNonNullElse(network.spec().options(), Map.of()),
            addresses.hostMtu()));
  }

  private static Optional<ServiceEndpoint> service(SwarmView view, ServiceId id) {
    Service service = view.service(id).map(Versioned::value).orElse(null);
    if (service == null || Endpoints.needsNothing(service.spec())) {
      return Optional.empty();
    }
    ServiceSpec spec = service.spec();
    AddressAllocations all = view.shared().addresses();
    ServiceAddresses addresses = all.of(id).orElse(ServiceAddresses.NONE);
    Map<String, String> vips = new TreeMap<>();
    for (AllocatedAddress vip : addresses.virtualIps()) {
      if (vip.address() != null && new SlotAddresses(view).balances(id, vip)) {
        vips.put(vip.network().value(), vip.ip());
      }
    }
    // With a fixed address, the service's name must resolve to that address, not to a VIP.
    FixedAddresses.of(view.shared(), spec).forEach(fixed -> vips.remove(fixed.network().value()));
    Map<String, List<String>> aliases = new TreeMap<>();
    for (NetworkAttachment each : Endpoints.networks(spec)) {
      NetworkId network = Endpoints.idOf(each.target(), view.shared());
      if (network != null && all.of(network).isPresent()) {
        aliases.put(
            network.value(), TaskNames.ofService(spec, each, vips.containsKey(network.value())));
      }
    }
    List<PortConfig> ports = addresses.ports().stream().filter(Endpoints::isIngress).toList();
    Map<String, String> labels = Objects.requireNonNullElse(spec.labels(), Map.of());
    return aliases.isEmpty() && ports.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ServiceEndpoint(
                id.value(),
                service.name(),
                vips,
                aliases,
                ports,
                "true".equals(labels.get(MASQUERADE)),
                publishing(labels)));
  }

  private static Map<String, String> publishing(Map<String, String> labels) {
    Map<String, String> publishing = new TreeMap<>(labels);
    publishing.keySet().removeIf(key -> !key.startsWith(ServiceEndpoint.PUBLISH_LABELS));
    return publishing;
  }

  private static Optional<TaskEndpoint> task(SwarmView view, TaskId id) {
    Task task = view.task(id).map(Versioned::value).orElse(null);
    NodeId node = task == null ? null : task.nodeId();
    List<AllocatedAddress> reachable =
        task == null ? List.of() : new SlotAddresses(view).reachable(id, task);
    if (task == null || node == null || reachable.isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> addresses = new TreeMap<>();
    for (AllocatedAddress each : reachable) {
      if (each.address() != null) {
        addresses.put(each.network().value(), each.ip());
      }
    }
    boolean ready = task.isServing() || UnreadyTasks.standsIn(view, task);
    return Optional.of(
        new TaskEndpoint(
            id.value(),
            TaskNames.name(id, task, node),
            TaskNames.aliases(view, id, task, node),
            task.serviceId().value(),
            node.value(),
            addresses,
            ready));
  }

  /** Returns the standalone containers in the network, which belong to no task. */
  private static List<TaskEndpoint> containers(SwarmView view, NetworkId id) {
    Versioned<Network> network = view.shared().networks().get(id);
    return network == null
        ? List.of()
        : network.value().containers().values().stream().map(each -> container(id, each)).toList();
  }

  private static TaskEndpoint container(NetworkId network, ContainerEndpoint container) {
    ObservedContainer observed = container.observed();
    Set<String> aliases = new LinkedHashSet<>(container.aliases());
    if (observed != null) {
      aliases.addAll(observed.hostnames());
    }
    return new TaskEndpoint(
        TaskEndpoint.plain(network.value(), container.container()),
        container.name(),
        List.copyOf(aliases),
        "",
        container.node().value(),
        Map.of(network.value(), container.ip()),
        observed == null || observed.running());
  }
}
