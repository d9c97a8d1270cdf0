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
  public static final int MAIN = 254;

  // From linux/rtnetlink.h and ipv6_route.h.
  private static final int NEW = 24;
  private static final int DELETE = 25;
  private static final int GET = 26;
  private static final int HEADER = 12;
  private static final int DESTINATION = 1;
  private static final int SOURCE = 2;
  private static final int ARRIVAL = 3;
  private static final int DEVICE = 4;
  private static final int ROUTER = 5;
  private static final int METRIC = 6;
  private static final int METRICS = 8;
  private static final int PATHS = 9;
  private static final int TABLE = 15;
  private static final int MTU = 2;
  private static final byte BY_KERNEL = 2;
  private static final byte BY_PROGRAM = 3;
  private static final byte UNICAST = 1;
  private static final byte TO_HOST = 2;
  private static final byte BLACKHOLE = 6;
  private static final byte RT_SCOPE_UNIVERSE = 0;
  private static final byte SCOPE_LINK = (byte) 253;
  private static final byte ANY_SCOPE = (byte) 255;
  private static final int ON_LINK = 4;
  private static final int CACHED = 0x200;
  private static final int WITH_TABLE = 0x1000;
  private static final int IPV6_METRIC = 1024;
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
    return new Route(Kind.ORDINARY, table, to, device, via, to.isIpv6() ? IPV6_METRIC : 0, 0);
  }

  public Route withMtu(int other) {
    return new Route(kind, table, to, device, via, metric, other);
  }

  /** Reads the routes through a device, in all tables. */
  public static List<Route> over(Netlink kernel, int device) throws IOException {
    return kernel.list(
        all().attribute(DEVICE, device), body -> of(body).filter(each -> each.device == device));
  }

  /** Reads the routes of this thread's namespace, in all tables, up to about the given number. */
  public static List<Route> first(int most) throws IOException {
    try (Netlink kernel = Netlink.open(0, Netlink.ROUTE)) {
      List<Route> all = new ArrayList<>();
      kernel.ask(all(), most, body -> of(body).ifPresent(all::add));
      return all;
    }
  }

  /**
   * Returns the route that a packet would take, like {@code ip route get}; empty if it is dropped.
   *
   * @param arrival the index of the device on which the packet arrives; 0 if the host sends it
   */
  public static Optional<Route> chosen(Netlink kernel, Address from, int arrival, Address to)
      throws IOException {
    ByteBuffer header = NetlinkRequest.header(HEADER).put(to.family());
    header.put((byte) to.length()).put((byte) from.length()).putInt(RTM_FLAGS_OFFSET, WITH_TABLE);
    NetlinkRequest request =
        new NetlinkRequest()
            .message(GET, 0, header)
            .attribute(SOURCE, from.ip())
            .attribute(ARRIVAL, arrival)
            .attribute(DESTINATION, to.ip());
    try {
      return kernel.list(request, Route::read).stream().findFirst();
    } catch (NetlinkException dropped) {
      return Optional.empty();
    }
  }

  private static NetlinkRequest all() {
    return new NetlinkRequest().message(GET, NetlinkRequest.ALL, new byte[HEADER]);
  }

  private static Optional<Route> of(ByteBuffer body) {
    return (body.getInt(RTM_FLAGS_OFFSET) & CACHED) == 0 ? read(body) : Optional.empty();
  }

  private static Optional<Route> read(ByteBuffer body) {
    byte type = body.get(RTM_TYPE_OFFSET);
    if (!Address.isIp(body.get(RTM_FAMILY_OFFSET))
        || (type != UNICAST && type != TO_HOST && type != BLACKHOLE)) {
      return Optional.empty();
    }
    NetlinkAttributes attributes = NetlinkAttributes.behind(HEADER, body);
    NetlinkAttributes paths = attributes.get(PATHS);
    NetlinkAttributes router = attributes.get(ROUTER);
    Kind unicast = body.get(RTM_PROTOCOL_OFFSET) == BY_KERNEL ? Kind.CONNECTED : Kind.ORDINARY;
    return Optional.of(
        new Route(
            type == UNICAST ? unicast : type == TO_HOST ? Kind.LOCAL : Kind.BLACKHOLE,
            attributes.get(TABLE).number(),
            Address.read(
                body.get(RTM_FAMILY_OFFSET),
                attributes.get(DESTINATION),
                body.get(RTM_DST_LEN_OFFSET)),
            paths.isEmpty()
                ? attributes.get(DEVICE).number()
                : paths.data().getInt(RTNH_IFINDEX_OFFSET),
            router.isEmpty() ? "" : IpBlock.text(router.bytes()),
            attributes.get(METRIC).number(),
            attributes.get(METRICS).get(MTU).number()));
  }

  @Override
  public NetlinkRequest addition() {
    boolean direct = via.isEmpty() && device != 0;
    NetlinkRequest request =
        request(
            NEW,
            NetlinkRequest.REPLACE,
            header(direct && !to.isIpv6() ? SCOPE_LINK : RT_SCOPE_UNIVERSE)
                .put(RTM_PROTOCOL_OFFSET, BY_PROGRAM)
                .putInt(RTM_FLAGS_OFFSET, via.isEmpty() || to.isIpv6() ? 0 : ON_LINK));
    return mtu == 0 ? request : request.nested(METRICS, () -> request.attribute(MTU, mtu));
  }

  @Override
  public NetlinkRequest deletion() {
    return request(DELETE, 0, header(ANY_SCOPE));
  }

  private ByteBuffer header(byte scope) {
    return NetlinkRequest.header(HEADER)
        .put(to.family())
        .put((byte) to.length())
        .put(RTM_SCOPE_OFFSET, scope)
        .put(RTM_TYPE_OFFSET, kind == Kind.BLACKHOLE ? BLACKHOLE : UNICAST);
  }

  private NetlinkRequest request(int verb, int flags, ByteBuffer header) {
    NetlinkRequest request =
        new NetlinkRequest()
            .message(verb, flags, header)
            .attribute(TABLE, table)
            .attribute(DESTINATION, to.ip())
            .attribute(METRIC, metric)
            .attribute(DEVICE, device);
    return via.isEmpty() ? request : request.attribute(ROUTER, InetAddress.ofLiteral(via));
  }

  @Override
  public List<?> key() {
    return List.of(table, to, metric);
  }
}
