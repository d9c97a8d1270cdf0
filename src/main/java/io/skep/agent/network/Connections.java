package io.skep.agent.network;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.TrackedConnections.Connection;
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
 * Whom connections on this node may lead to. The kernel keeps sending packets of a connection where
 * it began, so those to endpoints that are gone must be forgotten, or their clients would wait in
 * vain.
 *
 * @param targets the addresses in each network; {@link NetworkEngine#MESH} stands for the mesh
 * @param udpPorts the published UDP ports that a task serves
 */
record Connections(Map<String, Map<String, Status>> targets, BitSet udpPorts) {
  /** No connections. */
  static final Connections NONE = new Connections(Map.of(), new BitSet());

  /** What an address stands for. */
  enum Status {
    /** An endpoint that takes new connections. */
    READY,
    /** One that would, but its node has stopped answering. */
    SILENT,
    UNREADY,
    /** A virtual IP with a ready task. */
    SERVED
  }

  /** Which connections to an address are forgotten. */
  enum Ending {
    ALL,
    /** Datagrams have no connection that could end by itself, so they move on at once. */
    DATAGRAMS,
    /** A silent node may return, so the connections that it has accepted stay. */
    DATAGRAMS_AND_ATTEMPTS,
    /** Those that were sent before a service could take them, and would never reach it. */
    EARLY_DATAGRAMS;

    boolean covers(Connection connection) {
      boolean udp = connection.protocol() == TrackedConnections.UDP;
      return switch (this) {
        case ALL -> true;
        case DATAGRAMS -> udp;
        case DATAGRAMS_AND_ATTEMPTS -> udp || !connection.answered();
        case EARLY_DATAGRAMS -> udp && !connection.translated();
      };
    }
  }

  /** Returns them as they are after these. */
  Connections next(Endpoints endpoints, Collection<NetworkedContainer> containers) {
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
      if (!endpoints.of(service.id()).isEmpty()) {
        service.virtualIps().forEach((id, vip) -> put(next, endpoints, id, vip, Status.SERVED));
        for (PortConfig port : service.ports()) {
          if ("udp".equalsIgnoreCase(port.protocol())) {
            udp.set((int) port.publishedPort());
          }
        }
      }
    }
    next.put(NetworkEngine.MESH, mesh(state, containers));
    return new Connections(next, udp);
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

  private Map<String, Status> mesh(NetworkState state, Collection<NetworkedContainer> containers) {
    Map<String, Status> before = targets.getOrDefault(NetworkEngine.MESH, Map.of());
    Map<String, Status> mesh = new HashMap<>();
    for (NetworkedContainer container : containers) {
      TaskEndpoint task = state.tasks().get(container.task());
      boolean publishes = state.publishes(container.task());
      for (Map<String, String> each : List.of(container.addresses(), container.addresses6())) {
        String address = each.get(NetworkEngine.MESH);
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

  /** Returns which connections in these networks end, as things have changed since before. */
  Map<InetAddress, Ending> endingSince(Connections before, Collection<String> networks) {
    Map<InetAddress, Ending> ending = new HashMap<>();
    for (String network : networks) {
      Map<String, Status> old = before.targets.get(network);
      Map<String, Status> now = targets.get(network);
      if (old == null || now == null) {
        continue;
      }
      old.forEach(
          (address, was) -> {
            Status is = now.get(address);
            if (is == null && was != Status.SERVED) {
              ending.put(InetAddress.ofLiteral(address), Ending.ALL);
            } else if (was == Status.READY && is != was) {
              Ending which = is == Status.SILENT ? Ending.DATAGRAMS_AND_ATTEMPTS : Ending.DATAGRAMS;
              ending.put(InetAddress.ofLiteral(address), which);
            }
          });
      now.forEach(
          (address, is) -> {
            if (is == Status.SERVED && old.get(address) != is) {
              ending.put(InetAddress.ofLiteral(address), Ending.EARLY_DATAGRAMS);
            }
          });
    }
    return ending;
  }

  /**
   * Makes the kernel forget the connections that end.
   *
   * @param namespaces the overlay networks of each namespace, by a process in it
   */
  void forgetSince(Connections before, Map<Long, Set<String>> namespaces, StaleConnections later) {
    BitSet opened = (BitSet) udpPorts.clone();
    opened.andNot(before.udpPorts);
    Map<InetAddress, Ending> onHost = endingSince(before, Set.of(NetworkEngine.MESH));
    // At once, as the engine gives the address of an ended container to the next one.
    if (!onHost.isEmpty() || !opened.isEmpty()) {
      TrackedConnections.forget(
          0,
          each ->
              StaleConnections.ends(each, onHost)
                  || (opened.get(each.port()) && Ending.EARLY_DATAGRAMS.covers(each)));
    }
    Map<Set<String>, Map<InetAddress, Ending>> known = new HashMap<>();
    namespaces.forEach(
        (pid, networks) ->
            later.add(pid, known.computeIfAbsent(networks, key -> endingSince(before, key))));
  }
}
