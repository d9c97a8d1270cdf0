package io.skep.agent.network;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The devices of a network namespace, as they were at one moment. */
record Links(Map<String, Link> byName) {
  /** No devices. */
  static final Links NONE = new Links(Map.of());

  // Constants of the kernel's interface.
  private static final int GET_LINKS = 18;
  private static final int GET_ADDRESSES = 22;
  private static final int LINK_HEADER = 16;
  private static final int ADDRESS_HEADER = 8;
  private static final int UP = 0x1;
  private static final int NO_ARP = 0x80;
  private static final int ADDRESS = 1;
  private static final int OWN_ADDRESS = 2;
  private static final int NAME = 3;
  private static final int PEER = 5;
  private static final int MASTER = 10;

  /** How often a list is read that changes meanwhile. */
  private static final int TRIES = 20;

  /**
   * A device.
   *
   * @param master the index of the bridge that it is part of; 0 for none
   * @param peer the index of the other end of a veth pair, in that end's namespace
   * @param addresses the prefix length of each of its addresses
   */
  record Link(
      int index,
      String name,
      int master,
      int peer,
      boolean up,
      boolean arp,
      Map<InetAddress, Integer> addresses) {
    boolean has(String address) {
      return addresses.containsKey(InetAddress.ofLiteral(address));
    }
  }

  /**
   * Reads them.
   *
   * @param pid a process in the namespace; 0 for that of this thread
   */
  static Links read(long pid) throws IOException {
    try (Netlink kernel = Netlink.open(pid, Netlink.ROUTE)) {
      for (int tried = 0; tried < TRIES; tried++) {
        Map<Integer, Map<InetAddress, Integer>> addresses = new HashMap<>();
        Map<String, Link> links = new TreeMap<>();
        if (kernel.ask(all(GET_ADDRESSES, ADDRESS_HEADER), body -> address(body, addresses))
            && kernel.ask(all(GET_LINKS, LINK_HEADER), body -> link(body, addresses, links))) {
          return new Links(links);
        }
      }
    }
    throw new IOException("the devices of this host change faster than they can be listed");
  }

  private static NetlinkRequest all(int type, int header) {
    return new NetlinkRequest().message(type, NetlinkRequest.ALL, new byte[header]);
  }

  private static void address(ByteBuffer body, Map<Integer, Map<InetAddress, Integer>> all) {
    NetlinkAttributes attributes = NetlinkAttributes.behind(ADDRESS_HEADER, body);
    NetlinkAttributes own = attributes.get(OWN_ADDRESS);
    NetlinkAttributes address = own.isEmpty() ? attributes.get(ADDRESS) : own;
    if (address.bytes().length == 4 || address.bytes().length == 16) {
      all.computeIfAbsent(body.getInt(4), index -> new HashMap<>())
          .put(address.address(), Byte.toUnsignedInt(body.get(1)));
    }
  }

  private static void link(
      ByteBuffer body, Map<Integer, Map<InetAddress, Integer>> addresses, Map<String, Link> all) {
    NetlinkAttributes attributes = NetlinkAttributes.behind(LINK_HEADER, body);
    int index = body.getInt(4);
    int flags = body.getInt(8);
    String name = attributes.get(NAME).text();
    all.put(
        name,
        new Link(
            index,
            name,
            attributes.get(MASTER).number(),
            attributes.get(PEER).number(),
            (flags & UP) != 0,
            (flags & NO_ARP) == 0,
            addresses.getOrDefault(index, Map.of())));
  }

  Optional<Link> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** The devices that are part of a bridge. */
  List<Link> ports(Link bridge) {
    return byName.values().stream().filter(link -> link.master() == bridge.index()).toList();
  }
}
