package io.skep.agent.netlink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A rule that chooses the routing table of packets.
 *
 * @param mask the bits of a packet's mark that must be as in {@code mark}; 0 for none
 * @param from the sources to which it applies, which also says the IP version
 * @param device by which the packets must arrive; empty for any
 * @param table 0 if it does something else
 * @param jump the priority at which the search goes on; 0 if it does something else
 * @param onlyGrouped whether it ignores the routes over devices that are in no group
 */
public record RoutingRule(
    int priority,
    int mark,
    int mask,
    Address from,
    Address to,
    String device,
    int table,
    int jump,
    boolean onlyGrouped)
    implements TableEntry {
  // Constants of the kernel's interface.
  private static final int NEW = 32;
  private static final int DELETE = 33;
  private static final int GET = 34;
  private static final int HEADER = 12;
  private static final int DESTINATION = 1;
  private static final int SOURCE = 2;
  private static final int DEVICE = 3;
  private static final int TARGET = 4;
  private static final int PRIORITY = 6;
  private static final int MARK = 10;
  private static final int IGNORED_GROUP = 13;
  private static final int TABLE = 15;
  private static final int MASK = 16;
  private static final int PROTOCOL = 21;
  private static final byte LOOKUP = 1;
  private static final byte GOTO = 2;
  private static final byte[] BY_KERNEL = {2};

  /** The rule for packets with some bits of a mark. */
  public static RoutingRule marked(boolean ipv6, int priority, int mark, int mask, int table) {
    Address any = Address.any(ipv6);
    return new RoutingRule(priority, mark, mask, any, any, "", table, 0, false);
  }

  /** The rule for packets from some addresses. */
  public static RoutingRule from(int priority, Address source, int table) {
    return new RoutingRule(
        priority, 0, 0, source, Address.any(source.isIpv6()), "", table, 0, false);
  }

  /** The rule for packets to some addresses. */
  public static RoutingRule to(int priority, Address target, int table) {
    return new RoutingRule(
        priority, 0, 0, Address.any(target.isIpv6()), target, "", table, 0, false);
  }

  /** Returns the rule for packets from one device only. */
  public RoutingRule arrivingBy(String name) {
    return new RoutingRule(priority, mark, mask, from, to, name, table, jump, onlyGrouped);
  }

  /** Returns a rule that sends the same packets on to other rules. */
  public RoutingRule jumpingTo(int other) {
    return new RoutingRule(priority, mark, mask, from, to, device, 0, other, onlyGrouped);
  }

  /** Returns the rule for routes over devices with a {@link LinkChanges#group} only. */
  public RoutingRule overGroupedDevices() {
    return new RoutingRule(priority, mark, mask, from, to, device, table, jump, true);
  }

  /** Reads all rules, of which only the parts that this record has. */
  public static List<RoutingRule> read(Netlink kernel) throws IOException {
    return kernel.list(
        new NetlinkRequest().message(GET, NetlinkRequest.ALL, new byte[HEADER]),
        body -> Address.isIp(body.get(0)) ? Optional.of(of(body)) : Optional.empty());
  }

  private static RoutingRule of(ByteBuffer body) {
    NetlinkAttributes attributes = NetlinkAttributes.behind(HEADER, body);
    return new RoutingRule(
        attributes.get(PRIORITY).number(),
        attributes.get(MARK).number(),
        attributes.get(MASK).number(),
        Address.read(body.get(0), attributes.get(SOURCE), body.get(2)),
        Address.read(body.get(0), attributes.get(DESTINATION), body.get(1)),
        attributes.get(DEVICE).text(),
        attributes.get(TABLE).number(),
        attributes.get(TARGET).number(),
        !attributes.get(IGNORED_GROUP).isEmpty());
  }

  /** systemd-networkd removes the rules of other programs, but not those of the kernel. */
  @Override
  public NetlinkRequest addition() {
    return request(NEW, NetlinkRequest.CREATE).attribute(PROTOCOL, BY_KERNEL);
  }

  @Override
  public NetlinkRequest deletion() {
    return request(DELETE, 0);
  }

  private NetlinkRequest request(int verb, int flags) {
    ByteBuffer header =
        NetlinkRequest.header(HEADER)
            .put(from.family())
            .put((byte) to.length())
            .put((byte) from.length())
            .put(7, jump == 0 ? LOOKUP : GOTO);
    NetlinkRequest request =
        new NetlinkRequest()
            .message(verb, flags, header)
            .attribute(PRIORITY, priority)
            .attribute(jump == 0 ? TABLE : TARGET, jump == 0 ? table : jump);
    if (mask != 0) {
      request.attribute(MARK, mark).attribute(MASK, mask);
    }
    if (onlyGrouped) {
      request.attribute(IGNORED_GROUP, 0);
    }
    if (from.length() > 0) {
      request.attribute(SOURCE, from.ip());
    }
    if (to.length() > 0) {
      request.attribute(DESTINATION, to.ip());
    }
    return device.isEmpty() ? request : request.attribute(DEVICE, device);
  }

  @Override
  public List<?> key() {
    return List.of(this);
  }
}
