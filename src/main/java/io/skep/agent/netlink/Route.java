package io.skep.agent.netlink;

import io.skep.model.spec.IpBlock;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An entry of a kernel routing table, like a line of {@code ip route}.
 *
 * @param device the index of the device, or of the first one of a multipath route; 0 for none
 * @param via the gateway, which is assumed to be on the device's link; empty for none
 * @param mtu 0 for the MTU of the device
 */
public record Route(Kind kind, int table, Address to, int device, String via, int metric, int mtu)
    implements TableEntry {
  public static final int RT_TABLE_MAIN = 254;

  // From linux/rtnetlink.h and ipv6_route.h.
  private static final int RTM_NEWROUTE = 24;
  private static final int RTM_DELROUTE = 25;
  private static final int RTM_GETROUTE = 26;
  private static final int RTMSG_BYTES = 12;
  private static final int RTA_DST = 1;
  private static final int RTA_SRC = 2;
  private static final int RTA_IIF = 3;
  private static final int RTA_OIF = 4;
  private static final int RTA_GATEWAY = 5;
  private static final int RTA_PRIORITY = 6;
  private static final int RTA_METRICS = 8;
  private static final int RTA_MULTIPATH = 9;
  private static final int RTA_TABLE = 15;
  private static final int RTAX_MTU = 2;
  private static final byte RTPROT_KERNEL = 2;
  private static final byte RTPROT_BOOT = 3;
  private static final byte RTN_UNICAST = 1;
  private static final byte RTN_LOCAL = 2;
  private static final byte RTN_BLACKHOLE = 6;
  private static final byte RT_SCOPE_UNIVERSE = 0;
  private static final byte RT_SCOPE_LINK = (byte) 253;
  private static final byte RT_SCOPE_NOWHERE = (byte) 255;
  private static final int RTNH_F_ONLINK = 4;
  private static final int RTM_F_CLONED = 0x200;
  private static final int RTM_F_LOOKUP_TABLE = 0x1000;
  private static final int IP6_RT_PRIO_USER = 1024;
  private static final int RTM_FAMILY_OFFSET = 0;
  private static final int RTM_DST_LEN_OFFSET = 1;
  private static final int RTM_PROTOCOL_OFFSET = 5;
  private static final int RTM_SCOPE_OFFSET = 6;
  private static final int RTM_TYPE_OFFSET = 7;
  private static final int RTM_FLAGS_OFFSET = 8;
  private static final int RTNH_IFINDEX_OFFSET = 4;

  public enum Kind {
    /** Added by the kernel for a subnet in which the device has an address. */
    CONNECTED,
    /** Any other unicast route. */
    ORDINARY,
    /** An address of the host itself. */
    LOCAL,
    BLACKHOLE
  }

  /** Returns a unicast route with the kernel's default metric. */
  public static Route of(int table, Address to, int device, String via) {
    return new Route(Kind.ORDINARY, table, to, device, via, to.isIpv6() ? IP6_RT_PRIO_USER : 0, 0);
  }

  public Route withMtu(int newMtu) {
    return new Route(kind, table, to, device, via, metric, newMtu);
  }

  /** Reads the routes through a device, in all tables. */
  public static List<Route> readForDevice(Netlink kernel, int device) throws IOException {
    return kernel.list(
        dumpRequest().attribute(RTA_OIF, device),
        body -> parseUnlessCached(body).filter(each -> each.device == device));
  }

  /** Reads the routes of this thread's namespace, in all tables, up to about the given number. */
  public static List<Route> readUpTo(int maxRoutes) throws IOException {
    try (Netlink kernel = Netlink.open(0, Netlink.NETLINK_ROUTE)) { // 0: this thread
      List<Route> all = new ArrayList<>();
      kernel.query(dumpRequest(), maxRoutes, body -> parseUnlessCached(body).ifPresent(all::add));
      return all;
    }
  }

  /**
   * Returns the route that a packet would take, like {@code ip route get}; empty if it is dropped.
   * {@code inputDevice} is the index of the device on which it arrives; 0 if the host sends it.
   */
  public static Optional<Route> lookUp(Netlink kernel, Address from, int inputDevice, Address to)
      throws IOException {
    ByteBuffer header = NetlinkRequest.newStruct(RTMSG_BYTES).put(to.family());
    header
        .put((byte) to.prefixLength())
        .put((byte) from.prefixLength())
        .putInt(RTM_FLAGS_OFFSET, RTM_F_LOOKUP_TABLE);
    NetlinkRequest request =
        new NetlinkRequest()
            .message(RTM_GETROUTE, 0, header)
            .attribute(RTA_SRC, from.ip())
            .attribute(RTA_IIF, inputDevice)
            .attribute(RTA_DST, to.ip());
    try {
      return kernel.list(request, Route::parse).stream().findFirst();
    } catch (NetlinkException dropped) {
      return Optional.empty();
    }
  }

  private static NetlinkRequest dumpRequest() {
    return new NetlinkRequest()
        .message(RTM_GETROUTE, NetlinkRequest.NLM_F_DUMP, new byte[RTMSG_BYTES]);
  }

  private static Optional<Route> parseUnlessCached(ByteBuffer body) {
    return (body.getInt(RTM_FLAGS_OFFSET) & RTM_F_CLONED) == 0 ? parse(body) : Optional.empty();
  }

  private static Optional<Route> parse(ByteBuffer body) {
    byte type = body.get(RTM_TYPE_OFFSET);
    if (!Address.isIpFamily(body.get(RTM_FAMILY_OFFSET))
        || (type != RTN_UNICAST && type != RTN_LOCAL && type != RTN_BLACKHOLE)) {
      return Optional.empty();
    }
    NetlinkAttributes attributes = NetlinkAttributes.afterHeader(RTMSG_BYTES, body);
    NetlinkAttributes paths = attributes.get(RTA_MULTIPATH);
    NetlinkAttributes gateway = attributes.get(RTA_GATEWAY);
    Kind unicast = body.get(RTM_PROTOCOL_OFFSET) == RTPROT_KERNEL ? Kind.CONNECTED : Kind.ORDINARY;
    return Optional.of(
        new Route(
            type == RTN_UNICAST ? unicast : type == RTN_LOCAL ? Kind.LOCAL : Kind.BLACKHOLE,
            attributes.get(RTA_TABLE).nativeInt(),
            Address.read(
                body.get(RTM_FAMILY_OFFSET), attributes.get(RTA_DST), body.get(RTM_DST_LEN_OFFSET)),
            paths.isEmpty()
                ? attributes.get(RTA_OIF).nativeInt()
                : paths.data().getInt(RTNH_IFINDEX_OFFSET),
            gateway.isEmpty() ? "" : IpBlock.text(gateway.bytes()),
            attributes.get(RTA_PRIORITY).nativeInt(),
            attributes.get(RTA_METRICS).get(RTAX_MTU).nativeInt()));
  }

  @Override
  public NetlinkRequest addRequest() {
    boolean direct = via.isEmpty() && device != 0;
    NetlinkRequest request =
        request(
            RTM_NEWROUTE,
            NetlinkRequest.CREATE_OR_REPLACE,
            rtmsg(direct && !to.isIpv6() ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE)
                .put(RTM_PROTOCOL_OFFSET, RTPROT_BOOT)
                .putInt(RTM_FLAGS_OFFSET, via.isEmpty() || to.isIpv6() ? 0 : RTNH_F_ONLINK));
    return mtu == 0 ? request : request.nested(RTA_METRICS, () -> request.attribute(RTAX_MTU, mtu));
  }

  @Override
  public NetlinkRequest deleteRequest() {
    return request(RTM_DELROUTE, 0, rtmsg(RT_SCOPE_NOWHERE));
  }

  private ByteBuffer rtmsg(byte scope) {
    return NetlinkRequest.newStruct(RTMSG_BYTES)
        .put(to.family())
        .put((byte) to.prefixLength())
        .put(RTM_SCOPE_OFFSET, scope)
        .put(RTM_TYPE_OFFSET, kind == Kind.BLACKHOLE ? RTN_BLACKHOLE : RTN_UNICAST);
  }

  private NetlinkRequest request(int type, int flags, ByteBuffer header) {
    NetlinkRequest request =
        new NetlinkRequest()
            .message(type, flags, header)
            .attribute(RTA_TABLE, table)
            .attribute(RTA_DST, to.ip())
            .attribute(RTA_PRIORITY, metric)
            .attribute(RTA_OIF, device);
    return via.isEmpty() ? request : request.attribute(RTA_GATEWAY, InetAddress.ofLiteral(via));
  }

  @Override
  public List<?> key() {
    return List.of(table, to, metric);
  }
}
