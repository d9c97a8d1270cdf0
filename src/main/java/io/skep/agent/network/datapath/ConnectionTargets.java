package io.skep.agent.network.datapath;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.datapath.TrackedConnections.Connection;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.net.InetAddress;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The addresses that connections on this node may be sent to. Conntrack keeps sending a
 * connection's packets to its first destination, so entries for endpoints that are gone must be
 * flushed, or their clients would hang. Comparing two of these snapshots shows which to flush.
 *
 * @param targets the addresses by network ID; the routing mesh counts as a network
 * @param udpPorts the published UDP ports that have a ready task
 */
public record ConnectionTargets(Map<String, Map<String, Status>> targets, BitSet udpPorts) {
  public static final ConnectionTargets NONE = new ConnectionTargets(Map.of(), new BitSet());

  enum Status {
    /** A task or node that accepts new connections. */
    READY,
    /** Would be ready, but its node has stopped responding. */
    SILENT,
    UNREADY,
    /** A service's virtual IP that has a ready task behind it. */
    READY_VIP
  }

  /** Which of the conntrack entries for an address to flush. */
  enum FlushScope {
    ALL,
    /** UDP flows never end on their own, so they are moved to another task immediately. */
    UDP,
    /** Also unanswered connections. Established ones stay, as a silent node may return. */
    UDP_AND_UNANSWERED,
    /** UDP flows that began before the service had a task, and so were never DNATed. */
    UNTRANSLATED_UDP;

    boolean covers(Connection connection) {
      boolean udp = connection.protocol() == TrackedConnections.IPPROTO_UDP;
      return switch (this) {
        case ALL -> true;
        case UDP -> udp;
        case UDP_AND_UNANSWERED -> udp || !connection.hasSeenReply();
        case UNTRANSLATED_UDP -> udp && !connection.isNatted();
      };
    }
  }

  /** Returns the snapshot for the current endpoints and this node's containers. */
  public ConnectionTargets next(Endpoints endpoints, Collection<NetworkedContainer> containers) {
    NetworkState state = endpoints.state();
    Map<String, Map<String, Status>> next = new HashMap<>();
    containers.forEach(
        each -> each.addresses().keySet().forEach(id -> next.putIfAbsent(id, new HashMap<>())));
    for (TaskEndpoint task : state.tasks().values()) {
      Peer node = state.nodes().get(task.node());
      if (node != null && !node.down()) {
        Status status = task.ready() ? status(node) : Status.UNREADY;
        task.addresses().forEach((id, address) -> put(next, endpoints, id, address, status));
      }
    }
    BitSet udp = new BitSet();
    for (ServiceEndpoint service : state.services().values()) {
      if (!endpoints.readyTasks(service.id()).isEmpty()) {
        service.virtualIps().forEach((id, vip) -> put(next, endpoints, id, vip, Status.READY_VIP));
        for (PortConfig port : service.ports()) {
          if ("udp".equalsIgnoreCase(port.protocol())) {
            udp.set((int) port.publishedPort());
          }
        }
      }
    }
    next.put(NetworkEngine.MESH_NETWORK_ID, meshTargets(state, containers));
    return new ConnectionTargets(next, udp);
  }

  private static Status status(Peer node) {
    return node.silent() ? Status.SILENT : Status.READY;
  }

  private static void put(
      Map<String, Map<String, Status>> all,
      Endpoints endpoints,
      String network,
      String address,
      Status status) {
    Map<String, Status> targets = all.get(network);
    if (targets != null) {
      targets.put(address, status);
      String ipv6 = endpoints.ipv6(network, address);
      if (!ipv6.isEmpty()) {
        targets.put(ipv6, status);
      }
    }
  }

  private Map<String, Status> meshTargets(
      NetworkState state, Collection<NetworkedContainer> containers) {
    Map<String, Status> before = targets.getOrDefault(NetworkEngine.MESH_NETWORK_ID, Map.of());
    Map<String, Status> mesh = new HashMap<>();
    for (NetworkedContainer container : containers) {
      TaskEndpoint task = state.tasks().get(container.task());
      boolean publishes = state.publishesPorts(container.task());
      for (Map<String, String> each : List.of(container.addresses(), container.addresses6())) {
        String address = each.get(NetworkEngine.MESH_NETWORK_ID);
        // The task of a removed service keeps its connections while it stops.
        if (address != null && (publishes || before.containsKey(address))) {
          mesh.put(address, task != null && task.ready() ? Status.READY : Status.UNREADY);
        }
      }
    }
    for (Peer node : state.nodes().values()) {
      if (!node.down()) {
        mesh.put(MeshAddresses.ipv4(node.number()), status(node));
        mesh.put(MeshAddresses.ipv6(node.number()), status(node));
      }
    }
    return mesh;
  }

  /** Returns which entries to flush, by address, because of the changes since {@code before}. */
  Map<InetAddress, FlushScope> staleSince(ConnectionTargets before, Collection<String> networks) {
    Map<InetAddress, FlushScope> stale = new HashMap<>();
    for (String network : networks) {
      Map<String, Status> oldTargets = before.targets.get(network);
      Map<String, Status> newTargets = targets.get(network);
      if (oldTargets == null || newTargets == null) {
        continue;
      }
      oldTargets.forEach(
          (address, oldStatus) -> {
            Status newStatus = newTargets.get(address);
            if (newStatus == null && oldStatus != Status.READY_VIP) {
              stale.put(InetAddress.ofLiteral(address), FlushScope.ALL);
            } else if (oldStatus == Status.READY && newStatus != oldStatus) {
              FlushScope scope =
                  newStatus == Status.SILENT ? FlushScope.UDP_AND_UNANSWERED : FlushScope.UDP;
              stale.put(InetAddress.ofLiteral(address), scope);
            }
          });
      newTargets.forEach(
          (address, newStatus) -> {
            if (newStatus == Status.READY_VIP && oldTargets.get(address) != newStatus) {
              stale.put(InetAddress.ofLiteral(address), FlushScope.UNTRANSLATED_UDP);
            }
          });
    }
    return stale;
  }

  /**
   * Flushes the entries that have become stale: at once on the host, and in the background in
   * containers. {@code namespaces} maps a PID in each network namespace to its overlay networks.
   */
  public void flushStale(
      ConnectionTargets before, Map<Long, Set<String>> namespaces, StaleConnections background) {
    BitSet opened = (BitSet) udpPorts.clone();
    opened.andNot(before.udpPorts);
    Map<InetAddress, FlushScope> onHost = staleSince(before, Set.of(NetworkEngine.MESH_NETWORK_ID));
    // Synchronous, because Docker Engine reuses a stopped container's address for the next.
    if (!onHost.isEmpty() || !opened.isEmpty()) {
      TrackedConnections.flush( // PID 0: the host's namespace
          0,
          each ->
              StaleConnections.isStale(each, onHost)
                  || (opened.get(each.originalPort()) && FlushScope.UNTRANSLATED_UDP.covers(each)));
    }
    Map<Set<String>, Map<InetAddress, FlushScope>> staleByNetworks = new HashMap<>();
    namespaces.forEach(
        (pid, networks) ->
            background.add(
                pid, staleByNetworks.computeIfAbsent(networks, key -> staleSince(before, key))));
  }
}
