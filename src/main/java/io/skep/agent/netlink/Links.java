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
  static final int IFINFOMSG_BYTES = 16;
  static final int IFADDRMSG_BYTES = 8;
  static final int IFF_UP = 0x1;
  static final int IFF_NOARP = 0x80;
  static final int IFLA_ADDRESS = 1;
  static final int IFA_LOCAL = 2;
  static final int IFLA_IFNAME = 3;
  static final int IFLA_MTU = 4;
  static final int IFLA_MASTER = 10;
  static final int IFLA_LINKINFO = 18;
  static final int IFLA_IFALIAS = 20;
  static final int IFLA_INFO_KIND = 1;
  static final int IFLA_INFO_DATA = 2;
  static final int IFLA_INFO_SLAVE_DATA = 5;
  static final int IFLA_BRPORT_MODE = 4;
  static final int IFLA_VXLAN_ID = 1;
  static final int IFLA_VXLAN_LOCAL = 4;
  static final int IFLA_VXLAN_PORT = 15;
  static final int IFLA_VXLAN_LOCAL6 = 17;

  private static final int RTM_GETLINK = 18;
  private static final int RTM_GETADDR = 22;
  private static final int IFF_LOWER_UP = 0x10000;
  private static final int IFLA_LINK = 5;
  private static final int IFLA_EXT_MASK = 29;
  private static final int RTEXT_FILTER_SKIP_STATS = 8;
  private static final int IFA_ADDRESS = 1;
  private static final int IFI_INDEX_OFFSET = 4;
  private static final int IFI_FLAGS_OFFSET = 8;
  private static final int IFA_FAMILY_OFFSET = 0;
  private static final int IFA_PREFIXLEN_OFFSET = 1;
  private static final int IFA_INDEX_OFFSET = 4;

  /**
   * A network device. {@code master} is the index of its bridge (0 for none), and {@code peer} that
   * of the other end of a veth pair, in that end's namespace. {@code mac} is empty if it has none.
   * {@code hairpin} is whether its bridge sends packets back out of this port.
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
    public boolean isUp() {
      return (flags & IFF_UP) != 0;
    }

    public boolean usesArp() {
      return (flags & IFF_NOARP) == 0;
    }

    /** Whether its other end is up; for a bridge, the other end of one of its ports. */
    public boolean hasCarrier() {
      return (flags & IFF_LOWER_UP) != 0;
    }

    public boolean hasAddress(String address) {
      InetAddress ip = InetAddress.ofLiteral(address);
      return addresses.stream().anyMatch(each -> each.ip().equals(ip));
    }
  }

  /** The settings of a VXLAN device: its VNI, UDP port and source address (empty for any). */
  public record Vxlan(long id, int port, String local) {}

  /** Reads the devices in the network namespace of a process, or of this thread if pid is 0. */
  public static Links read(long pid) throws IOException {
    try (Netlink kernel = Netlink.open(pid, Netlink.NETLINK_ROUTE)) {
      return read(kernel);
    }
  }

  public static Links read(Netlink kernel) throws IOException {
    Map<Integer, List<Address>> addresses = new HashMap<>();
    for (var each : kernel.list(dumpRequest(RTM_GETADDR, IFADDRMSG_BYTES), Links::parseAddress)) {
      addresses.computeIfAbsent(each.getKey(), _ -> new ArrayList<>()).add(each.getValue());
    }
    NetlinkRequest links =
        dumpRequest(RTM_GETLINK, IFINFOMSG_BYTES).attribute(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
    Map<String, Link> byName = new TreeMap<>();
    for (Link link : kernel.list(links, body -> Optional.of(parseLink(body, addresses)))) {
      byName.put(link.name(), link);
    }
    return new Links(byName);
  }

  /** Returns the index of a device; throws if there is none of this name. */
  public static int index(Netlink kernel, String name) throws IOException {
    NetlinkRequest request =
        new NetlinkRequest()
            .message(RTM_GETLINK, 0, new byte[IFINFOMSG_BYTES])
            .attribute(IFLA_IFNAME, name);
    return kernel.list(request, body -> Optional.of(body.getInt(IFI_INDEX_OFFSET))).getFirst();
  }

  private static NetlinkRequest dumpRequest(int type, int headerBytes) {
    return new NetlinkRequest().message(type, NetlinkRequest.NLM_F_DUMP, new byte[headerBytes]);
  }

  private static Optional<Map.Entry<Integer, Address>> parseAddress(ByteBuffer body) {
    NetlinkAttributes attributes = NetlinkAttributes.afterHeader(IFADDRMSG_BYTES, body);
    NetlinkAttributes local = attributes.get(IFA_LOCAL);
    NetlinkAttributes address = local.isEmpty() ? attributes.get(IFA_ADDRESS) : local;
    return Address.isIpFamily(body.get(IFA_FAMILY_OFFSET))
        ? Optional.of(
            Map.entry(
                body.getInt(IFA_INDEX_OFFSET),
                Address.read(body.get(IFA_FAMILY_OFFSET), address, body.get(IFA_PREFIXLEN_OFFSET))))
        : Optional.empty();
  }

  static Link parseLink(ByteBuffer body, Map<Integer, List<Address>> addresses) {
    NetlinkAttributes attributes = NetlinkAttributes.afterHeader(IFINFOMSG_BYTES, body);
    NetlinkAttributes info = attributes.get(IFLA_LINKINFO);
    int index = body.getInt(IFI_INDEX_OFFSET);
    return new Link(
        index,
        attributes.get(IFLA_IFNAME).text(),
        body.getInt(IFI_FLAGS_OFFSET),
        attributes.get(IFLA_MASTER).nativeInt(),
        attributes.get(IFLA_LINK).nativeInt(),
        attributes.get(IFLA_MTU).nativeInt(),
        attributes.get(IFLA_ADDRESS).mac(),
        attributes.get(IFLA_IFALIAS).text(),
        info.get(IFLA_INFO_SLAVE_DATA).get(IFLA_BRPORT_MODE).bigEndian() != 0,
        info.get(IFLA_INFO_KIND).text().equals("vxlan")
            ? parseVxlan(info.get(IFLA_INFO_DATA))
            : null,
        addresses.getOrDefault(index, List.of()));
  }

  private static Vxlan parseVxlan(NetlinkAttributes data) {
    NetlinkAttributes ipv4 = data.get(IFLA_VXLAN_LOCAL);
    NetlinkAttributes local = ipv4.isEmpty() ? data.get(IFLA_VXLAN_LOCAL6) : ipv4;
    return new Vxlan(
        data.get(IFLA_VXLAN_ID).nativeInt(),
        (int) data.get(IFLA_VXLAN_PORT).bigEndian(),
        local.isEmpty() ? "" : IpBlock.text(local.bytes()));
  }

  public Optional<Link> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  public Optional<Link> withIndex(int index) {
    return byName.values().stream().filter(link -> link.index() == index).findFirst();
  }

  public Optional<Link> withAddress(String address) {
    return byName.values().stream().filter(link -> link.hasAddress(address)).findFirst();
  }

  public List<Link> bridgePorts(Link bridge) {
    return byName.values().stream().filter(link -> link.master() == bridge.index()).toList();
  }
}
