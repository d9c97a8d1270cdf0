package io.skep.agent.network.probe;

import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Neighbour;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.Route;
import io.skep.agent.network.datapath.MeshAddresses;
import io.skep.protocol.NetworkUpdate.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;

/**
 * The VXLAN device that carries the probes of a network check between nodes. It is a separate
 * device, so that a check disturbs no traffic and works in a swarm without networks.
 */
final class ProbeDevice implements AutoCloseable {
  private static final String NAME = "vxprobe";

  /** Each node has two addresses here: one from its node number, and one at this offset. */
  private static final int SECOND_ADDRESS_OFFSET = 1 << 14;

  /** The MTU of the route to the second addresses, which makes the kernel fragment datagrams. */
  private static final int FRAGMENT_MTU = 576;

  private final ProbeNamespace namespace;
  private final Peer self;
  private final Collection<Peer> others;

  ProbeDevice(ProbeNamespace namespace, Peer self, Collection<Peer> others) {
    this.namespace = namespace;
    this.self = self;
    this.others = others;
  }

  /** A node's address for unfragmented packets. */
  static InetSocketAddress direct(int node) {
    return socketAddress(MeshAddresses.ipv4(node));
  }

  /** A node's address for which the kernel splits larger datagrams into small fragments. */
  static InetSocketAddress fragmenting(int node) {
    return socketAddress(MeshAddresses.ipv4(node + SECOND_ADDRESS_OFFSET));
  }

  private static InetSocketAddress socketAddress(String address) {
    return new InetSocketAddress(InetAddress.ofLiteral(address), ProbeSockets.PORT);
  }

  void create(Links.Vxlan vxlan, int mtu) throws IOException {
    try (Netlink host = Netlink.open(0, Netlink.NETLINK_ROUTE); // 0: this thread's namespace
        Netlink inside = namespace.netlink()) {
      NewLink device = new NewLink(NAME, MeshAddresses.mac(self.number()), mtu, namespace.pid());
      host.change(LinkChanges.addVxlan(device, vxlan, false)); // false: no proxy ARP
      int index = Links.index(inside, NAME);
      inside.change(LinkChanges.setUp(index));
      inside.change(LinkChanges.addAddress(index, address(self.number(), "/18")));
      inside.change(
          LinkChanges.addAddress(index, address(self.number() + SECOND_ADDRESS_OFFSET, "/32")));
      inside.change(
          Route.of(Route.RT_TABLE_MAIN, address(SECOND_ADDRESS_OFFSET, "/18"), index, "")
              .withMtu(FRAGMENT_MTU)
              .addRequest());
      for (Peer peer : others) {
        String mac = MeshAddresses.mac(peer.number());
        inside.change(
            new Neighbour(Neighbour.Table.VXLAN, index, mac, peer.address()).addRequest());
        for (int number : List.of(peer.number(), peer.number() + SECOND_ADDRESS_OFFSET)) {
          String address = MeshAddresses.ipv4(number);
          inside.change(new Neighbour(Neighbour.Table.ARP_ND, index, mac, address).addRequest());
        }
      }
    }
  }

  private static Address address(int number, String prefix) {
    return Address.of(MeshAddresses.ipv4(number) + prefix);
  }

  /** Deletes the device explicitly, because the kernel is slow to tear down a namespace. */
  @Override
  public void close() throws IOException {
    try (namespace;
        Netlink inside = namespace.netlink()) {
      inside.remove(LinkChanges.delete(Links.index(inside, NAME)));
    }
  }
}
