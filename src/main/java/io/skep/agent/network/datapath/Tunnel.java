package io.skep.agent.network.datapath;

import io.skep.agent.engine.OverlayNames;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The desired WireGuard tunnel to the other nodes. The VXLAN devices of encrypted networks send to
 * addresses in this tunnel, and accept no packets that arrive outside it.
 *
 * @param address this node's address in the tunnel; empty if there is no tunnel
 * @param port the WireGuard UDP port on all nodes
 * @param keepAlive whether to send keepalives, because this node is behind NAT
 * @param remotes the other nodes, by public key
 */
public record Tunnel(
    String address, int port, int mtu, boolean keepAlive, SortedMap<String, Remote> remotes) {
  public static final String DEVICE = "skepwg";
  public static final Tunnel NONE = new Tunnel("", 0, 0, false, new TreeMap<>());

  /** Another node: its address in the tunnel, and its WireGuard endpoint as {@code HOST:PORT}. */
  record Remote(String tunnelAddress, String endpoint) {}

  /** A node's address in the tunnel is derived from its number in the routing mesh. */
  static Tunnel of(Collection<Peer> nodes, Peer self, int vxlanPort, int mtu, boolean keepAlive) {
    int port = OverlayNames.encryptedPort(vxlanPort);
    SortedMap<String, Remote> remotes = new TreeMap<>();
    for (Peer peer : nodes) {
      if (!peer.id().equals(self.id()) && !underlayAddress(peer, true).isEmpty()) {
        String host = peer.address().contains(":") ? "[" + peer.address() + "]" : peer.address();
        remotes.put(peer.tunnelKey(), new Remote(underlayAddress(peer, true), host + ":" + port));
      }
    }
    return new Tunnel(MeshAddresses.tunnelAddress(self.number()), port, mtu, keepAlive, remotes);
  }

  /** Whether the routing mesh uses the tunnel, because the ingress network is encrypted. */
  public static boolean carriesMesh(Collection<OverlayNetwork> networks) {
    return networks.stream().anyMatch(network -> network.ingress() && network.isEncrypted());
  }

  /** Returns the address at which a node receives a network's VXLAN packets; empty if it cannot. */
  public static String underlayAddress(Peer peer, boolean encrypted) {
    if (!encrypted || peer.address().isEmpty()) {
      return peer.address();
    }
    return peer.tunnelKey().isEmpty() ? "" : MeshAddresses.tunnelAddress(peer.number());
  }
}
