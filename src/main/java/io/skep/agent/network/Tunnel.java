package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The encrypted way to other nodes, by WireGuard. The VXLAN devices of encrypted networks send
 * their packets to addresses in this tunnel, and accept none that came another way.
 *
 * @param address this node's address in the tunnel; empty if there is no tunnel
 * @param port the UDP port of the encrypted packets on all nodes
 * @param keepAlive whether to send packets regularly, so that a NAT before this node stays open
 * @param remotes the other nodes, by public key
 */
record Tunnel(
    String address, int port, int mtu, boolean keepAlive, SortedMap<String, Remote> remotes) {
  /** The device on each node. */
  static final String DEVICE = "skepwg";

  /** No tunnel. */
  static final Tunnel NONE = new Tunnel("", 0, 0, false, new TreeMap<>());

  /**
   * Another node.
   *
   * @param inside its address in the tunnel
   * @param outside where it takes encrypted packets, as {@code ADDRESS:PORT}
   */
  record Remote(String inside, String outside) {}

  /**
   * Computes the tunnel.
   *
   * @param vxlanPort the UDP port of overlay networks
   * @param keepAlive whether a NAT is before this node
   */
  static Tunnel of(Collection<Peer> nodes, Peer self, int vxlanPort, int mtu, boolean keepAlive) {
    int port = OverlayNames.tunnelPort(vxlanPort);
    SortedMap<String, Remote> remotes = new TreeMap<>();
    for (Peer peer : nodes) {
      if (!peer.id().equals(self.id()) && !underlay(peer, true).isEmpty()) {
        String host = peer.address().contains(":") ? "[" + peer.address() + "]" : peer.address();
        remotes.put(peer.tunnelKey(), new Remote(underlay(peer, true), host + ":" + port));
      }
    }
    return new Tunnel(MeshAddresses.tunnel(self.number()), port, mtu, keepAlive, remotes);
  }

  /** Whether the routing mesh is encrypted, as its network is. */
  static boolean hasMesh(Collection<OverlayNetwork> networks) {
    return networks.stream().anyMatch(network -> network.ingress() && network.isEncrypted());
  }

  /**
   * Returns where a node takes the VXLAN packets of a network; empty if it cannot take them.
   *
   * @param encrypted whether the network is encrypted
   */
  static String underlay(Peer peer, boolean encrypted) {
    if (!encrypted || peer.address().isEmpty()) {
      return peer.address();
    }
    return peer.tunnelKey().isEmpty() ? "" : MeshAddresses.tunnel(peer.number());
  }
}
