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
 * task endpoints. Each object is a function of the view (the swarm's state), so changes are found
 * by comparing the views before and after the events. {@link NetworkScopes} decides who gets what.
 */
public final class NetworkFeed {
  /** The label of services whose tasks see a node's address instead of the client's. */
  static final String MASQUERADE_LABEL = "io.skep.mesh.masquerade";

  private static final int DEFAULT_VXLAN_PORT = 4789;

  private NetworkFeed() {}

  /**
   * Whether nodes need network state: a service has an address, or a user-defined overlay exists.
   */
  static boolean isNeeded(SwarmView view) {
    SharedObjects shared = view.shared();
    return !shared.addresses().services().isEmpty()
        || shared.addresses().networks().keySet().stream()
            .anyMatch(network -> !shared.ingress().equals(Optional.of(network)));
  }

  public static NetworkUpdate fullState(SwarmView view) {
    UpdateBuilder builder = new UpdateBuilder();
    view.nodes().keySet().forEach(id -> peer(view, id).ifPresent(builder.nodes::add));
    view.shared()
        .networks()
        .keySet()
        .forEach(id -> overlayNetwork(view, id).ifPresent(builder.networks::add));
    view.services().keySet().forEach(id -> service(view, id).ifPresent(builder.services::add));
    view.tasks().keySet().forEach(id -> task(view, id).ifPresent(builder.tasks::add));
    view.shared().networks().keySet().forEach(id -> builder.tasks.addAll(containers(view, id)));
    return builder.build(view, true);
  }

  /** Returns an update that makes the node drop all network state that it was sent before. */
  static NetworkUpdate reset(SwarmView view, NodeId node) {
    UpdateBuilder builder = new UpdateBuilder();
    peer(view, node).ifPresent(builder.nodes::add); // An agent waits until it knows its own node.
    return builder.build(view, true);
  }

  public static NetworkUpdate changes(SwarmView before, SwarmView after, List<LoggedEvent> events) {
    UpdateBuilder builder = new UpdateBuilder();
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
          Optional<Peer> oldPeer = peer(before, node);
          Optional<Peer> newPeer = peer(after, node);
          builder.addIfChanged(id, oldPeer, newPeer, builder.nodes::add);
          if (!oldPeer.map(Peer::name).equals(newPeer.map(Peer::name))) {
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
              .filter(task -> ComposeService.hasComposeBehaviour(task.spec()))
              .ifPresent(
                  task -> {
                    services.add(task.serviceId());
                    tasks.addAll(new SlotAddresses(after).tasksSharingAddresses(task));
                  });
        }
        case SWARM -> {
          // Task aliases depend on whether the swarm has switched to this newer default behavior.
          if (before.hasAdopted(Default.COMPOSE_CONTAINERS)
              != after.hasAdopted(Default.COMPOSE_CONTAINERS)) {
            tasks.addAll(after.tasks().keySet());
          }
          if (before.supports(Feature.HOST_MTU) != after.supports(Feature.HOST_MTU)) {
            after.nodes().keySet().forEach(each -> peer(after, each).ifPresent(builder.nodes::add));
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
      builder.addIfChanged(
          id.value(), overlayNetwork(before, id), overlayNetwork(after, id), builder.networks::add);
      builder.addChangedContainers(containers(before, id), containers(after, id));
    }
    services.forEach(
        id ->
            builder.addIfChanged(
                id.value(), service(before, id), service(after, id), builder.services::add));
    // Unhealthy tasks of a Compose service get traffic while it has no healthy task.
    tasks.addAll(UnreadyTasks.affectedBy(before, after, tasks));
    tasks.forEach(
        id ->
            builder.addIfChanged(
                id.value(), task(before, id), task(after, id), builder.tasks::add));
    return builder.build(after, false);
  }

  public static int overlayPort(SwarmView view) {
    Versioned<Cluster> cluster = view.cluster();
    long port = cluster == null ? 0 : cluster.value().dataPathPort();
    return port == 0 ? DEFAULT_VXLAN_PORT : (int) port;
  }

  private static final class UpdateBuilder {
    final List<Peer> nodes = new ArrayList<>();
    final List<OverlayNetwork> networks = new ArrayList<>();
    final List<ServiceEndpoint> services = new ArrayList<>();
    final List<TaskEndpoint> tasks = new ArrayList<>();
    final List<String> removed = new ArrayList<>();

    <T> void addIfChanged(String id, Optional<T> before, Optional<T> after, Consumer<T> onChanged) {
      if (before.isPresent() && after.isEmpty()) {
        removed.add(id);
      } else if (!before.equals(after)) {
        after.ifPresent(onChanged);
      }
    }

    void addChangedContainers(List<TaskEndpoint> before, List<TaskEndpoint> after) {
      Map<String, TaskEndpoint> gone = new LinkedHashMap<>();
      before.forEach(each -> gone.put(each.id(), each));
      for (TaskEndpoint each : after) {
        if (!each.equals(gone.remove(each.id()))) {
          tasks.add(each);
        }
      }
      removed.addAll(gone.keySet());
    }

    NetworkUpdate build(SwarmView view, boolean complete) {
      return new NetworkUpdate(
          view.index(),
          complete,
          false,
          overlayPort(view),
          nodes,
          networks,
          services,
          tasks,
          removed);
    }
  }

  /** Returns the node as its peers see it; empty until it has a number in the routing mesh. */
  public static Optional<Peer> peer(SwarmView view, NodeId id) {
    Node node = view.node(id).map(Versioned::value).orElse(null);
    Optional<Integer> number = view.shared().nodeNumbers().of(id);
    if (node == null || number.isEmpty()) {
      return Optional.empty();
    }
    NodeDescription description = node.description();
    String name = description == null ? null : description.hostname();
    String dataPathAddress = description == null ? null : description.dataPathAddress();
    String address = orEmpty(dataPathAddress == null ? node.status().address() : dataPathAddress);
    EngineDescription engine = description == null ? null : description.engine();
    Map<String, String> labels = engine == null ? null : engine.labels();
    boolean disconnected =
        labels != null && labels.containsKey(NodeDescription.NETWORKS_MISSING_LABEL);
    return Optional.of(
        new Peer(
            id.value(),
            orEmpty(name),
            normalize(address),
            number.get(),
            node.isDown() || disconnected,
            orEmpty(description == null ? null : description.tunnelKey()),
            node.isOutOfReach(), // not responding, or its address has changed
            view.supports(Feature.HOST_MTU) ? NodeDescription.mtu(description) : 0));
  }

  /** Formats an IPv6 address as the kernel does; empty for one that only its own host can use. */
  private static String normalize(String address) {
    try {
      return address.contains(":") ? IpBlock.text(IpBlock.firstAddress(address + "/128")) : address;
    } catch (IllegalArgumentException e) {
      return "";
    }
  }

  private static String orEmpty(@Nullable String text) {
    return Objects.requireNonNullElse(text, "");
  }

  /** Returns an overlay network as nodes see it; empty for other kinds of network. */
  public static Optional<OverlayNetwork> overlayNetwork(SwarmView view, NetworkId id) {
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
    if (service == null || Endpoints.hasNoPortsOrNetworks(service.spec())) {
      return Optional.empty();
    }
    ServiceSpec spec = service.spec();
    AddressAllocations all = view.shared().addresses();
    ServiceAddresses addresses = all.of(id).orElse(ServiceAddresses.NONE);
    Map<String, String> vips = new TreeMap<>();
    for (AllocatedAddress vip : addresses.virtualIps()) {
      if (vip.address() != null && new SlotAddresses(view).isLoadBalanced(id, vip)) {
        vips.put(vip.network().value(), vip.ip());
      }
    }
    // With a fixed address, the service's name must resolve to that address, not to a VIP.
    FixedAddresses.of(view.shared(), spec).forEach(fixed -> vips.remove(fixed.network().value()));
    Map<String, List<String>> aliases = new TreeMap<>();
    for (NetworkAttachment each : Endpoints.networks(spec)) {
      NetworkId network = Endpoints.findNetworkId(each.target(), view.shared());
      if (network != null && all.of(network).isPresent()) {
        aliases.put(
            network.value(),
            TaskNames.serviceAliases(spec, each, vips.containsKey(network.value())));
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
                "true".equals(labels.get(MASQUERADE_LABEL)),
                publishLabels(labels)));
  }

  private static Map<String, String> publishLabels(Map<String, String> labels) {
    Map<String, String> publishing = new TreeMap<>(labels);
    publishing.keySet().removeIf(key -> !key.startsWith(ServiceEndpoint.PUBLISH_LABEL_PREFIX));
    return publishing;
  }

  private static Optional<TaskEndpoint> task(SwarmView view, TaskId id) {
    Task task = view.task(id).map(Versioned::value).orElse(null);
    NodeId node = task == null ? null : task.nodeId();
    List<AllocatedAddress> reachable =
        task == null ? List.of() : new SlotAddresses(view).routedAddresses(id, task);
    if (task == null || node == null || reachable.isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> addresses = new TreeMap<>();
    for (AllocatedAddress each : reachable) {
      if (each.address() != null) {
        addresses.put(each.network().value(), each.ip());
      }
    }
    boolean ready = task.isServing() || UnreadyTasks.servesAsFallback(view, task);
    return Optional.of(
        new TaskEndpoint(
            id.value(),
            TaskNames.containerName(id, task, node),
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
        TaskEndpoint.standaloneId(network.value(), container.container()),
        container.name(),
        List.copyOf(aliases),
        "",
        container.node().value(),
        Map.of(network.value(), container.ip()),
        observed == null || observed.running());
  }
}
