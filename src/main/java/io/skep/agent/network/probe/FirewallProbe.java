package io.skep.agent.network.probe;

import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * A TCP or UDP test connection that a host's firewalls must let pass. The client's port is chosen
 * for each attempt. {@code dnatTarget} is {@code to} after DNAT; they differ for published ports.
 */
record FirewallProbe(
    TrafficKind kind, String protocol, Endpoint from, Endpoint to, Endpoint dnatTarget) {
  enum TrafficKind {
    /** From a new container to the name server of its overlay network. */
    OVERLAY,
    /** From a container to an external host that has a route back to the container. */
    OUTBOUND,
    /** From a container to an external host that can reply only to this host's address. */
    MASQUERADED,
    /** The routing mesh: from a client to a published port, and on to a task or another node. */
    MESH_FROM_CLIENT,
    /** From another node, which has accepted a client's connection, to a task. */
    MESH_FROM_NODE,
    /** The VXLAN packets of encrypted networks, as they leave the WireGuard tunnel. */
    FROM_TUNNEL,
    /** The same packets as they enter the tunnel. */
    INTO_TUNNEL,
    /** The packets of another node, on the network between the hosts. */
    UNDERLAY
  }

  /** One end of the connection, behind a device of the host; the host itself if that is empty. */
  record Endpoint(String device, String address, int port) {
    boolean isHost() {
      return device.isEmpty();
    }

    boolean isIpv6() {
      return address.contains(":");
    }

    InetSocketAddress socketAddress(int socketPort) {
      return new InetSocketAddress(InetAddress.ofLiteral(address), socketPort);
    }
  }

  static FirewallProbe withoutDnat(TrafficKind kind, String protocol, Endpoint from, Endpoint to) {
    return new FirewallProbe(kind, protocol, from, to, to);
  }

  /** Whether no reply is expected, because VXLAN never replies to a packet's source port. */
  boolean isOneWay() {
    return kind == TrafficKind.FROM_TUNNEL
        || kind == TrafficKind.INTO_TUNNEL
        || kind == TrafficKind.UNDERLAY;
  }

  boolean isMeshTraffic() {
    return kind == TrafficKind.MESH_FROM_CLIENT || kind == TrafficKind.MESH_FROM_NODE;
  }

  String portAndProtocol() {
    return to.port() + "/" + protocol;
  }
}
