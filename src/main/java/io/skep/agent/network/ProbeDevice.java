package io.skep.agent.network;

import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Neighbour;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.Route;
import io.skep.protocol.NetworkUpdate.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;

/**
 * The VXLAN device that carries probes between nodes. It is of its own, so that a check disturbs no
 * traffic, and works in a swarm without networks.
 */
final class ProbeDevice implements AutoCloseable {
  private static final String NAME = "vxprobe";

  /** Behind the addresses of {@link MeshAddresses}, which nodes have here too. */
  private static final int SECOND = 1 << 14;

  /** The size of the parts into which the kernel splits some datagrams, in bytes. */
  private static final int PART = 576;

  private final ProbeNamespace namespace;
  private final Peer self;
  private final Collection<Peer> others;

  ProbeDevice(ProbeNamespace namespace, Peer self, Collection<Peer> others) {
    this.namespace = namespace;
    this.self = self;
    this.others = others;
  }

  /** An address of a node to which packets go as they are. */
  static InetSocketAddress direct(int node) {
    return at(MeshAddresses.ipv4(node));
  }

  /** An address of a node to which the kernel sends only small packets, and splits larger ones. */
  static InetSocketAddress viaKernel(int node) {
    return at(MeshAddresses.ipv4(node + SECOND));
  }

  private static InetSocketAddress at(String address) {
    return new InetSocketAddress(InetAddress.ofLiteral(address), ProbeSockets.PORT);
  }

  void create(Links.Vxlan vxlan, int mtu) throws IOException {
    try (Netlink host = Netlink.open(0, Netlink.ROUTE);
        Netlink kernel = namespace.netlink()) {
      NewLink device = new NewLink(NAME, MeshAddresses.mac(self.number()), mtu, namespace.pid());
      host.change(LinkChanges.addVxlan(device, vxlan, false));
      int index = Links.index(kernel, NAME);
      kernel.change(LinkChanges.up(index));
      kernel.change(LinkChanges.addAddress(index, address(self.number(), "/18")));
      kernel.change(LinkChanges.addAddress(index, address(self.number() + SECOND, "/32")));
      kernel.change(
          Route.of(Route.MAIN, address(SECOND, "/18"), index, "").withMtu(PART).addition());
      for (Peer peer : others) {
        String mac = MeshAddresses.mac(peer.number());
        kernel.change(new Neighbour(Neighbour.Table.VXLAN, index, mac, peer.address()).addition());
        for (int number : List.of(peer.number(), peer.number() + SECOND)) {
          String address = MeshAddresses.ipv4(number);
          kernel.change(new Neighbour(Neighbour.Table.ADDRESSES, index, mac, address).addition());
        }
      }
    }
  }

  private static Address address(int number, String length) {
    return Address.of(MeshAddresses.ipv4(number) + length);
  }

  /** Deletes it at once; the kernel takes its time to remove a namespace. */
  @Override
  public void close() throws IOException {
    try (namespace;
        Netlink kernel = namespace.netlink()) {
      kernel.remove(LinkChanges.delete(Links.index(kernel, NAME)));
    }
  }
}
