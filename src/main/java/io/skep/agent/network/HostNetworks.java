package io.skep.agent.network;

import io.skep.agent.ContainerProcesses.Seen;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Links;
import io.skep.protocol.NetworkUpdate.Peer;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Everything that this node has set up for the swarm's networks: the kernel's settings, the sockets
 * of published ports, the name server, and the files for the {@link StandIn}, the process that
 * takes over while the daemon is down. Not thread-safe.
 */
final class HostNetworks implements Closeable {
  private final String self;
  private final TunnelKeys keys;
  private final PublishedPorts ports;
  private final Runnable touched;
  private final KernelSettings kernel = new KernelSettings();
  private final StaleConnections stale = new StaleConnections();
  private final StandIn standIn = new StandIn();
  private final ContainerNames names = new ContainerNames(standIn);
  private @Nullable WantedNetworks before;
  private List<Integer> bridges = List.of();
  private Connections connections = Connections.NONE;
  private @Nullable KernelMonitor monitor;

  /** Whether the stand-in process of the previous daemon has been stopped. */
  private boolean relieved;

  /** {@code onKernelChange} is called whenever the kernel's network settings have changed. */
  HostNetworks(String self, TunnelKeys keys, PublishedPorts ports, Runnable touched) {
    this.self = self;
    this.keys = keys;
    this.ports = ports;
    this.touched = touched;
  }

  /**
   * Reconciles everything once, and returns the changes by others that it has repaired.
   *
   * @param losses the failures that this node has detected since the leader's last update
   * @param look whether to read the kernel's settings, rather than trust the last write
   */
  List<String> align(NetworkState all, Losses losses, List<NetworkedContainer> here, boolean look)
      throws InterruptedException, IOException {
    Peer node = all.nodes().get(self);
    NetworkState now = losses.applyTo(node == null ? all : all.reachableFrom(node));
    Endpoints endpoints = new Endpoints(now);
    ports.hold(Mesh.ports(now));
    NodeLayout layout =
        NodeLayout.find(now, network -> !network.isEncrypted() || keys.missing().isEmpty());
    String local = node == null ? "" : Overlays.ownAddress(node);
    WantedNetworks wanted =
        node == null || node.address().isEmpty()
            ? WantedNetworks.NONE
            : WantedNetworks.of(
                endpoints,
                node,
                local,
                layout,
                here,
                names.prepare(endpoints, layout, here),
                ports::has);
    standIn.answerAt(local, now.port());
    standIn.keep(() -> StandInState.of(self, all, here, ports.taken()));
    if (wanted.equals(WantedNetworks.NONE) && wanted.equals(before)) {
      return List.of();
    }
    // A re-created bridge has the same name but a new index, and has lost its VXLAN device.
    boolean same = layout.bridges().equals(bridges);
    List<String> differences = write(wanted, layout.host(), now, look || !same);
    boolean repaired = same && wanted.equals(before);
    before = wanted;
    bridges = layout.bridges();
    monitor(!wanted.equals(WantedNetworks.NONE));
    Connections reachable = connections.next(endpoints, here);
    Map<Long, Set<String>> namespaces = new HashMap<>();
    here.forEach(each -> namespaces.put(each.pid(), Overlays.of(each)));
    namespaces.put(wanted.gateways().pid(), wanted.gateways().ids());
    reachable.forgetSince(connections, namespaces, stale);
    connections = reachable;
    names.answer(endpoints, layout, here);
    if (!relieved) {
      StandIn.relieve();
      relieved = true;
    }
    return repaired ? differences : List.of();
  }

  /** Tells the stand-in which task processes to watch, by task ID. Thread-safe. */
  void watch(Map<String, Seen> processes) {
    standIn.watch(processes);
  }

  private List<String> write(WantedNetworks wanted, Links host, NetworkState state, boolean look)
      throws InterruptedException, IOException {
    List<String> differences =
        new ArrayList<>(GatewayAlignment.align(wanted.gateways(), state.sizes(), host));
    differences.addAll(kernel.align(wanted, before, keys, state.port(), look));
    if (wanted.gateways().pid() == 0 && (before == null || before.gateways().pid() != 0)) {
      GatewayNamespace.end();
    }
    return differences;
  }

  private void monitor(boolean needed) throws InterruptedException, IOException {
    if (needed && monitor == null) {
      monitor = KernelMonitor.start(touched);
    } else if (!needed && monitor != null) {
      monitor.close();
      monitor = null;
    }
  }

  /** Whether all changes of the kernel's settings are currently notified. */
  boolean isTold() {
    return monitor != null && monitor.isListening();
  }

  /**
   * Removes the gateways and their rules if the last overlay bridge is gone. After a downgrade to
   * release 0.2.0, these rules would cut off that release's bridges of the same names.
   */
  void dropUnused() throws InterruptedException, IOException {
    Gateways last = before == null ? Gateways.NONE : before.gateways();
    if (last.networks().isEmpty()) {
      return;
    }
    Links host = Links.read(0);
    if (last.networks().stream()
        .noneMatch(each -> host.named(OverlayNames.bridge(each.vxlan())).isPresent())) {
      new Shortcuts().align(Gateways.NONE, Map.of(), false);
      GatewayAlignment.removeAll(host);
      GatewayNamespace.end();
    }
  }

  /**
   * Removes everything when the node leaves the swarm. Call after {@link #close}.
   *
   * @param here the node's containers; those that are not tasks keep running, and need DNS
   */
  void leave(List<NetworkedContainer> here) throws InterruptedException, IOException {
    standIn.dismiss();
    StandIn.relieve();
    before = null;
    write(WantedNetworks.NONE, Links.read(0), NetworkState.NONE, true);
    Shell.run(here.stream().map(OutsideNames::afterLeaving).collect(Collectors.joining()));
  }

  @Override
  public void close() throws IOException {
    ports.close();
    if (relieved) {
      StandIn.linger(names);
    } else {
      names.close();
    }
    if (monitor != null) {
      monitor.close();
    }
  }
}
