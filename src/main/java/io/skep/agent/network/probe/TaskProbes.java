package io.skep.agent.network.probe;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.PacketSizes;
import io.skep.agent.netlink.ContainerSockets;
import io.skep.agent.network.datapath.MeshAddresses;
import io.skep.agent.network.datapath.Overlays;
import io.skep.agent.network.datapath.Requirements;
import io.skep.agent.network.datapath.RoutingMesh;
import io.skep.agent.network.datapath.RoutingMesh.PublishedPort;
import io.skep.agent.network.datapath.Tunnel;
import io.skep.agent.network.probe.MeshProbeClient.ProbeDestination;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import io.skep.protocol.TaskEnd;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.NetworkChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the paths that real traffic takes: between containers in an overlay network, and from a
 * client through the routing mesh to a task. Each target ({@link TaskEnd}) is an echo socket in the
 * network namespace of a running container, whose programs notice nothing. A {@link Peer} is a
 * node.
 */
final class TaskProbes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TaskProbes.class);

  private final Peer self;
  private final NetworkState state;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Closeable> sockets = new ArrayList<>();
  private final List<TaskEnd> endpoints = new ArrayList<>();
  private final List<ProbeDestination> meshTargets = new ArrayList<>();
  private final Set<NetworkedContainer> probed = new HashSet<>();

  /** The container that sends the probes in each network, by network ID. */
  private final Map<String, NetworkedContainer> clients = new HashMap<>();

  private @Nullable MeshProbeClient meshClient;

  TaskProbes(Peer self, NetworkState state) {
    this.self = self;
    this.state = state;
  }

  /** Starts echo servers in some of these containers, and returns their endpoints. */
  List<TaskEnd> open(List<NetworkedContainer> running) throws IOException, InterruptedException {
    // A container with CAP_NET_ADMIN may have its own firewall, so it is a last resort.
    Map<Boolean, List<NetworkedContainer>> byNetAdmin =
        running.stream()
            .filter(container -> isReady(container, state))
            .sorted(Comparator.comparing(NetworkedContainer::name))
            .collect(Collectors.partitioningBy(each -> Requirements.hasNetAdmin(each.pid())));
    List<NetworkedContainer> unprivileged = byNetAdmin.getOrDefault(false, List.of());
    List<NetworkedContainer> all = new ArrayList<>(unprivileged);
    all.addAll(byNetAdmin.getOrDefault(true, List.of()));
    all.forEach(this::listenBehindMesh);
    // The first container in each network becomes its client; unprivileged others are targets.
    all.forEach(container -> listenInNetworks(container, id -> !clients.containsKey(id)));
    unprivileged.forEach(
        container -> listenInNetworks(container, id -> !container.equals(clients.get(id))));
    if (!RoutingMesh.publishedPorts(state).isEmpty()) {
      meshClient = new MeshProbeClient();
      meshClient.connect(self.number(), meshTargets);
    }
    return List.copyOf(endpoints);
  }

  private static boolean isReady(NetworkedContainer container, NetworkState state) {
    TaskEndpoint task = state.tasks().get(container.task());
    return (container.task().isEmpty() || (task != null && task.ready()))
        && ProcessHandle.of(container.pid()).isPresent();
  }

  private static String displayName(NetworkedContainer container) {
    return container.task().isEmpty()
        ? container.name()
        : container.name().replace("." + container.task(), "");
  }

  private void listenInNetworks(NetworkedContainer container, Predicate<String> filter) {
    for (String network :
        Overlays.networkIds(container).stream().filter(filter).sorted().toList()) {
      String address = container.addresses().getOrDefault(network, "");
      for (String protocol : List.of("tcp", "udp")) {
        listen(container, protocol, address)
            .ifPresent(
                port -> {
                  endpoints.add(
                      new TaskEnd(
                          self.id(), displayName(container), network, address, protocol, port));
                  clients.putIfAbsent(network, container);
                });
      }
    }
  }

  /** Opens an echo socket for a service's first published port of each protocol, in one task. */
  private void listenBehindMesh(NetworkedContainer container) {
    TaskEndpoint task = state.tasks().get(container.task());
    ServiceEndpoint service = task == null ? null : state.services().get(task.service());
    String address = container.addresses().get(NetworkEngine.MESH_NETWORK_ID);
    if (service == null || address == null) {
      return;
    }
    for (String protocol : List.of("tcp", "udp")) {
      PortConfig port =
          service.ports().stream()
              .filter(each -> PublishedPort.of(each).protocol().equals(protocol))
              .filter(each -> each.publishedPort() > 0 && each.targetPort() > 0)
              .findFirst()
              .orElse(null);
      if (port == null || meshTargets.size() >= TaskEnd.MAX_PER_NODE / 2) {
        continue;
      }
      int published = (int) port.publishedPort();
      if (endpoints.stream()
          .noneMatch(
              endpoint -> endpoint.port() == published && endpoint.protocol().equals(protocol))) {
        listen(container, protocol, address)
            .ifPresent(
                echoPort -> {
                  endpoints.add(
                      new TaskEnd(self.id(), displayName(container), "", "", protocol, published));
                  meshTargets.add(
                      new ProbeDestination(
                          protocol, published, address, (int) port.targetPort(), echoPort));
                });
      }
    }
  }

  /** Returns the port; empty at the limit, or if no socket can be opened in the container. */
  private OptionalInt listen(NetworkedContainer container, String protocol, String address) {
    if (endpoints.size() >= TaskEnd.MAX_PER_NODE) {
      return OptionalInt.empty();
    }
    try {
      NetworkChannel socket =
          ContainerSockets.open(container.pid(), () -> EchoProbe.listen(protocol, address));
      sockets.add(socket);
      probed.add(container);
      threads.execute(() -> EchoProbe.serve(socket, threads));
      return OptionalInt.of(((InetSocketAddress) socket.getLocalAddress()).getPort());
    } catch (IOException e) {
      LOG.debug("container {} takes no probes", container.name(), e);
      return OptionalInt.empty();
    }
  }

  /** Starts probing all targets concurrently. A result is empty if the probe succeeded. */
  List<CompletableFuture<Optional<TaskEnd.Lost>>> probe(List<TaskEnd> targets) {
    PacketSizes sizes = state.packetSizes();
    return targets.stream()
        .map(endpoint -> CompletableFuture.supplyAsync(() -> probeOne(endpoint, sizes), threads))
        .toList();
  }

  private Optional<TaskEnd.Lost> probeOne(TaskEnd endpoint, PacketSizes sizes) {
    NetworkedContainer client = clients.get(endpoint.network());
    OverlayNetwork network = state.networks().get(endpoint.network());
    Peer node = state.nodes().get(endpoint.node());
    MeshProbeClient mesh = meshClient;
    boolean encrypted = Tunnel.carriesMesh(state.networks().values()); // the mesh uses WireGuard
    if (endpoint.behindMesh()
        && mesh != null
        && node != null
        && !Tunnel.underlayAddress(node, encrypted).isEmpty()) {
      InetSocketAddress to = MeshProbeClient.nodeAddress(node.number(), endpoint.port());
      return probeOne(
          endpoint, "", mesh.pid(), MeshAddresses.PROBE_CLIENT, to, RoutingMesh.mtu(state));
    }
    if (client == null || network == null) {
      return Optional.empty();
    }
    InetSocketAddress to =
        new InetSocketAddress(InetAddress.ofLiteral(endpoint.address()), endpoint.port());
    String from = client.addresses().getOrDefault(endpoint.network(), "");
    return probeOne(
        endpoint, displayName(client), client.pid(), from, to, sizes.containerMtu(network));
  }

  private static Optional<TaskEnd.Lost> probeOne(
      TaskEnd endpoint, String client, long pid, String from, InetSocketAddress to, int mtu) {
    EchoProbe.EchoedPackets outcome;
    try {
      outcome =
          EchoProbe.send(
              ContainerSockets.open(pid, () -> EchoProbe.openClient(endpoint.protocol(), from)),
              to,
              mtu);
    } catch (IOException e) {
      outcome = EchoProbe.EchoedPackets.NOTHING;
    }
    return outcome == EchoProbe.EchoedPackets.ALL
        ? Optional.empty()
        : Optional.of(
            new TaskEnd.Lost(endpoint, client, outcome == EchoProbe.EchoedPackets.ONLY_SMALL));
  }

  /** Returns the names of the probed containers that have stopped since, or are stopping. */
  List<String> stoppedContainers(NetworkState current) {
    return probed.stream()
        .filter(container -> !isReady(container, current))
        .map(TaskProbes::displayName)
        .toList();
  }

  @Override
  public void close() {
    try (MeshProbeClient _ = meshClient) {
      for (Closeable socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      LOG.debug("the probes of tasks did not end", e);
    } finally {
      threads.shutdownNow();
    }
  }
}
