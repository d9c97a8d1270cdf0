package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.host.ContainerProcesses.ContainerProcess;
import io.skep.agent.netlink.Links;
import io.skep.agent.network.datapath.ConnectionTargets;
import io.skep.agent.network.datapath.DesiredNetworks;
import io.skep.agent.network.datapath.GatewayNamespace;
import io.skep.agent.network.datapath.GatewayReconciler;
import io.skep.agent.network.datapath.Gateways;
import io.skep.agent.network.datapath.KernelMonitor;
import io.skep.agent.network.datapath.KernelReconciler;
import io.skep.agent.network.datapath.NodeLayout;
import io.skep.agent.network.datapath.Overlays;
import io.skep.agent.network.datapath.RoutingMesh;
import io.skep.agent.network.datapath.Shell;
import io.skep.agent.network.datapath.Shortcuts;
import io.skep.agent.network.datapath.StaleConnections;
import io.skep.agent.network.datapath.TunnelKeys;
import io.skep.agent.network.dns.ExternalNames;
import io.skep.agent.network.standin.StandIn;
import io.skep.agent.network.standin.StandInState;
import io.skep.agent.network.state.DetectedFailures;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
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
 * takes over while the Skep daemon is down. The overlays' gateway addresses are in a namespace of
 * their own, identified by a process ID (0 for none). The "layout" lists the overlays that exist on
 * this node's engine, and {@code keys} are its WireGuard keys. Not thread-safe.
 */
final class HostNetworks implements Closeable {
  private final String selfId;
  private final TunnelKeys keys;
  private final PublishedPorts ports;
  private final Runnable onKernelChange;
  private final KernelReconciler kernel = new KernelReconciler();
  private final StaleConnections stale = new StaleConnections();
  private final StandIn standIn = new StandIn();
  private final ContainerDns dns = new ContainerDns(standIn);
  private @Nullable DesiredNetworks lastDesired;
  private List<Integer> bridgeIndexes = List.of();
  private ConnectionTargets connections = ConnectionTargets.NONE;
  private @Nullable KernelMonitor monitor;

  /** Whether the stand-in process of the previous daemon has been stopped. */
  private boolean standInStopped;

  HostNetworks(String selfId, TunnelKeys keys, PublishedPorts ports, Runnable onKernelChange) {
    this.selfId = selfId;
    this.keys = keys;
    this.ports = ports;
    this.onKernelChange = onKernelChange;
  }

  /**
   * Reconciles everything once, and returns the changes by others that it has repaired. This node
   * has detected {@code failures} since the leader's last update. Without {@code readKernel}, the
   * kernel is assumed to still have the settings that were last written.
   */
  List<String> reconcile(
      NetworkState leaderState,
      DetectedFailures failures,
      List<NetworkedContainer> containers,
      boolean readKernel)
      throws InterruptedException, IOException {
    Peer node = leaderState.nodes().get(selfId);
    NetworkState effective =
        failures.applyTo(node == null ? leaderState : leaderState.reachableFrom(node));
    Endpoints endpoints = new Endpoints(effective);
    ports.reserve(RoutingMesh.publishedPorts(effective));
    NodeLayout layout =
        NodeLayout.find(
            effective, network -> !network.isEncrypted() || keys.unavailableReason().isEmpty());
    String localAddress = node == null ? "" : Overlays.sourceAddress(node);
    DesiredNetworks desired =
        node == null || node.address().isEmpty()
            ? DesiredNetworks.NONE
            : DesiredNetworks.of(
                endpoints,
                node,
                localAddress,
                layout,
                containers,
                dns.prepare(endpoints, layout, containers),
                ports::owns);
    standIn.setProbeAddress(localAddress, effective.port()); // for other nodes' probes
    standIn.saveState(
        () -> StandInState.of(selfId, leaderState, containers, ports.occupiedByOthers()));
    if (desired.equals(DesiredNetworks.NONE) && desired.equals(lastDesired)) {
      return List.of();
    }
    // A re-created bridge has the same name but a new index, and has lost its VXLAN device.
    boolean sameBridges = layout.bridgeIndexes().equals(bridgeIndexes);
    List<String> differences = write(desired, layout.host(), effective, readKernel || !sameBridges);
    boolean repaired = sameBridges && desired.equals(lastDesired);
    lastDesired = desired;
    bridgeIndexes = layout.bridgeIndexes();
    setMonitoring(!desired.equals(DesiredNetworks.NONE));
    // Flush the conntrack entries whose target has gone.
    ConnectionTargets reachable = connections.next(endpoints, containers);
    Map<Long, Set<String>> namespaces = new HashMap<>();
    containers.forEach(each -> namespaces.put(each.pid(), Overlays.networkIds(each)));
    namespaces.put(desired.gateways().pid(), desired.gateways().ids());
    reachable.flushStale(connections, namespaces, stale);
    connections = reachable;
    dns.update(endpoints, layout, containers);
    if (!standInStopped) {
      StandIn.stopAll();
      standInStopped = true;
    }
    return repaired ? differences : List.of();
  }

  /** Tells the stand-in which task processes to watch, by task ID. Thread-safe. */
  void watch(Map<String, ContainerProcess> processes) {
    standIn.watch(processes);
  }

  private List<String> write(
      DesiredNetworks desired, Links host, NetworkState state, boolean readKernel)
      throws InterruptedException, IOException {
    List<String> differences =
        new ArrayList<>(GatewayReconciler.reconcile(desired.gateways(), state.packetSizes(), host));
    differences.addAll(kernel.reconcile(desired, lastDesired, keys, state.port(), readKernel));
    if (desired.gateways().pid() == 0
        && (lastDesired == null || lastDesired.gateways().pid() != 0)) {
      GatewayNamespace.destroy();
    }
    return differences;
  }

  private void setMonitoring(boolean needed) throws InterruptedException, IOException {
    if (needed && monitor == null) {
      monitor = KernelMonitor.start(onKernelChange);
    } else if (!needed && monitor != null) {
      monitor.close();
      monitor = null;
    }
  }

  /** Whether the monitor currently reports all changes of the kernel's settings. */
  boolean isMonitoring() {
    return monitor != null && monitor.seesAllChanges();
  }

  /**
   * Removes the gateways and their rules if the last overlay bridge is gone. After a downgrade to
   * release 0.2.0, these rules would cut off that release's bridges of the same names.
   */
  void removeUnusedGateways() throws InterruptedException, IOException {
    Gateways last = lastDesired == null ? Gateways.NONE : lastDesired.gateways();
    if (last.networks().isEmpty()) {
      return;
    }
    Links host = Links.read(0); // 0: this namespace
    if (last.networks().stream()
        .noneMatch(each -> host.named(OverlayNames.bridgeDevice(each.vxlan())).isPresent())) {
      // removes the bridges' forwarding rules
      new Shortcuts().reconcile(Gateways.NONE, Map.of(), false);
      GatewayReconciler.removeAll(host);
      GatewayNamespace.destroy();
    }
  }

  /**
   * Removes everything when the node leaves the swarm; call after {@link #close}. Those of the
   * node's containers that are not tasks keep running, and need DNS.
   */
  void leave(List<NetworkedContainer> containers) throws InterruptedException, IOException {
    standIn.disable();
    StandIn.stopAll();
    lastDesired = null;
    write(DesiredNetworks.NONE, Links.read(0), NetworkState.NONE, true);
    Shell.run(
        containers.stream().map(ExternalNames::scriptAfterLeaving).collect(Collectors.joining()));
  }

  @Override
  public void close() throws IOException {
    ports.close();
    if (standInStopped) {
      StandIn.keepServing(dns);
    } else {
      dns.close();
    }
    if (monitor != null) {
      monitor.close();
    }
  }
}
