package io.skep.agent.netlink;

import io.skep.model.spec.IpBlock;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A snapshot of the network devices of a namespace, like the output of {@code ip address}. */
public record Links(Map<String, Link> byName) {
  public static final Links NONE = new Links(Map.of());

  // From linux/rtnetlink.h, if.h, if_link.h and if_addr.h. LinkChanges uses them too.
  static final int LINK_HEADER = 16;
  static final int ADDRESS_HEADER = 8;
  static final int UP = 0x1;
  static final int NO_ARP = 0x80;
  static final int ADDRESS = 1;
  static final int OWN_ADDRESS = 2;
  static final int NAME = 3;
  static final int MTU = 4;
  static final int MASTER = 10;
  static final int INFO = 18;
  static final int ALIAS = 20;
  static final int KIND = 1;
  static final int DATA = 2;
  static final int PORT_DATA = 5;
  static final int HAIRPIN = 4;
  static final int VXLAN_ID = 1;
  static final int VXLAN_LOCAL = 4;
  static final int VXLAN_PORT = 15;
  static final int VXLAN_LOCAL6 = 17;

  private static final int GET_LINKS = 18;
  private static final int GET_ADDRESSES = 22;
  private static final int CONNECTED = 0x10000;
  private static final int PEER = 5;
  private static final int DETAILS = 29;
  private static final int NO_STATISTICS = 8;
  private static final int IFA_ADDRESS = 1;
  private static final int IFI_INDEX_OFFSET = 4;
  private static final int IFI_FLAGS_OFFSET = 8;
  private static final int IFA_FAMILY_OFFSET = 0;
  private static final int IFA_PREFIXLEN_OFFSET = 1;
  private static final int IFA_INDEX_OFFSET = 4;

  /**
   * A network device.
   *
   * @param master the index of the bridge that it is a port of; 0 for none
   * @param peer the index of the other end of a veth pair, in that end's namespace
   * @param mac its MAC address; empty if it has none
   * @param hairpin whether its bridge sends packets back out of this port
   * @param vxlan null unless it is a VXLAN device
   */
  public record Link(
      int index,
      String name,
      int flags,
      int master,
      int peer,
      int mtu,
      String mac,
      String alias,
      boolean hairpin,
      @Nullable Vxlan vxlan,
      List<Address> addresses) {
    public boolean up() {
      return (flags & UP) != 0;
    }

    public boolean arp() {
      return (flags & NO_ARP) == 0;
    }

    /** Whether its other end is up; for a bridge, the other end of one of its ports. */
    public boolean connected() {
      return (flags & CONNECTED) != 0;
    }

    public boolean has(String address) {
      InetAddress wanted = InetAddress.ofLiteral(address);
      return addresses.stream().anyMatch(each -> each.ip().equals(wanted));
    }
  }

  /**
   * The settings of a VXLAN device.
   *
   * @param id the VXLAN network identifier
   * @param local its source address; empty for any
   */
  public record Vxlan(long id, int port, String local) {}

  /** Reads the devices in the network namespace of a process, or of this thread if pid is 0. */
  public static Links read(long pid) throws IOException {
    try (Netlink kernel = Netlink.open(pid, Netlink.ROUTE)) {
      return read(kernel);
    }
  }

  public static Links read(Netlink kernel) throws IOException {
    Map<Integer, List<Address>> addresses = new HashMap<>();
    for (var each : kernel.list(all(GET_ADDRESSES, ADDRESS_HEADER), Links::address)) {
      addresses.computeIfAbsent(each.getKey(), _ -> new ArrayList<>()).add(each.getValue());
    }
    NetlinkRequest links = all(GET_LINKS, LINK_HEADER).attribute(DETAILS, NO_STATISTICS);
    Map<String, Link> byName = new TreeMap<>();
    for (Link link : kernel.list(links, body -> Optional.of(link(body, addresses)))) {
      byName.put(link.name(), link);
    }
    return new Links(byName);
  }

  /** Returns the index of a device; throws if there is none of this name. */
  public static int index(Netlink kernel, String name) throws IOException {
    NetlinkRequest request =
        new NetlinkRequest().message(GET_LINKS, 0, new byte[LINK_HEADER]).attribute(NAME, name);
    return kernel.list(request, body -> Optional.of(body.getInt(IFI_INDEX_OFFSET))).getFirst();
  }

  private static NetlinkRequest all(int type, int header) {
    return new NetlinkRequest().message(type, NetlinkRequest.ALL, new byte[header]);
  }

  private static Optional<Map.Entry<Integer, Address>> address(ByteBuffer body) {
    NetlinkAttributes attributes = NetlinkAttributes.behind(ADDRESS_HEADER, body);
    NetlinkAttributes own = attributes.get(OWN_ADDRESS);
    NetlinkAttributes address = own.isEmpty() ? attributes.get(IFA_ADDRESS) : own;
    return Address.isIp(body.get(IFA_FAMILY_OFFSET))
        ? Optional.of(
            Map.entry(
                body.getInt(IFA_INDEX_OFFSET),
                Address.read(body.get(IFA_FAMILY_OFFSET), address, body.get(IFA_PREFIXLEN_OFFSET))))
        : Optional.empty();
  }

  static Link link(ByteBuffer body, Map<Integer, List<Address>> addresses) {
    NetlinkAttributes attributes = NetlinkAttributes.behind(LINK_HEADER, body);
    NetlinkAttributes info = attributes.get(INFO);
    int index = body.getInt(IFI_INDEX_OFFSET);
    return new Link(
        index,
        attributes.get(NAME).text(),
        body.getInt(IFI_FLAGS_OFFSET),
        attributes.get(MASTER).number(),
        attributes.get(PEER).number(),
        attributes.get(MTU).number(),
        attributes.get(ADDRESS).mac(),
        attributes.get(ALIAS).text(),
        info.get(PORT_DATA).get(HAIRPIN).networkNumber() != 0,
        info.get(KIND).text().equals("vxlan") ? vxlan(info.get(DATA)) : null,
        addresses.getOrDefault(index, List.of()));
  }

  private static Vxlan vxlan(NetlinkAttributes data) {
    NetlinkAttributes ipv4 = data.get(VXLAN_LOCAL);
    NetlinkAttributes local = ipv4.isEmpty() ? data.get(VXLAN_LOCAL6) : ipv4;
    return new Vxlan(
        data.get(VXLAN_ID).number(),
        (int) data.get(VXLAN_PORT).networkNumber(),
        local.isEmpty() ? "" : IpBlock.text(local.bytes()));
  }

  public Optional<Link> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public Optional<Link> numbered(int index) {
    return byName.values().stream().filter(link -> link.index() == index).findFirst();
  }

  public Optional<Link> with(String address) {
    return byName.values().stream().filter(link -> link.has(address)).findFirst();
  }

  public List<Link> ports(Link bridge) {
    return byName.values().stream().filter(link -> link.master() == bridge.index()).toList();
  }
}
