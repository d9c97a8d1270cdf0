package io.skep.agent.network;

import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * A connection that a host's firewalls must let pass.
 *
 * @param protocol {@code tcp} or {@code udp}
 * @param from the client; its port is chosen for each try
 * @param to where the client sends
 * @param target where that arrives; differs from {@code to} for published ports
 */
record FirewallProbe(Way way, String protocol, End from, End to, End target) {
  /** A kind of traffic through a host. */
  enum Way {
    /** From a new container to the name server of its overlay network. */
    OVERLAY,
    /** From a container to the outside, which knows the way back. */
    OUTBOUND,
    /** The same to an outside that knows only the host's address. */
    MASQUERADED,
    /** From a client to a published port, and on to a task or another node. */
    MESH,
    /** From another node, which has taken a client's connection, to a task. */
    MESH_ARRIVING,
    /** The packets of encrypted networks as they leave the tunnel. */
    FROM_TUNNEL,
    /** The same as they enter it. */
    INTO_TUNNEL,
    /** The packets of another node, on the network between the hosts. */
    UNDERLAY
  }

  /**
   * One end of a connection.
   *
   * @param device the host's device behind which it is; empty if it is the host itself
   */
  record End(String device, String address, int port) {
    boolean isHost() {
      return device.isEmpty();
    }

    boolean isIpv6() {
      return address.contains(":");
    }

    InetSocketAddress socket(int at) {
      return new InetSocketAddress(InetAddress.ofLiteral(address), at);
    }
  }

  /** A connection whose destination the host does not change. */
  static FirewallProbe direct(Way way, String protocol, End from, End to) {
    return new FirewallProbe(way, protocol, from, to, to);
  }

  /** Whether it needs no answer, as VXLAN sends none to the port that a packet came from. */
  boolean isOneWay() {
    return way == Way.FROM_TUNNEL || way == Way.INTO_TUNNEL || way == Way.UNDERLAY;
  }

  boolean isOfMesh() {
    return way == Way.MESH || way == Way.MESH_ARRIVING;
  }

  /** The port to which the client sends, as in {@code 80/tcp}. */
  String port() {
    return to.port() + "/" + protocol;
  }
}
