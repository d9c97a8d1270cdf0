package io.skep.agent.netlink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A policy routing rule, like a line of {@code ip rule}.
 *
 * @param mask the bits of a packet's mark that must match {@code mark}; 0 for none
 * @param from the source prefix, which also determines the IP version
 * @param device the name of the input device; empty for any
 * @param table the table to look up; 0 for another action
 * @param jump the priority of the rule to go to; 0 for another action
 * @param onlyGrouped whether to ignore routes through devices of the default group, 0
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
  // From linux/rtnetlink.h and fib_rules.h.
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
  private static final int FIB_RULE_FAMILY_OFFSET = 0;
  private static final int FIB_RULE_DST_LEN_OFFSET = 1;
  private static final int FIB_RULE_SRC_LEN_OFFSET = 2;
  private static final int FIB_RULE_ACTION_OFFSET = 7;
  private static final byte RTPROT_KERNEL = 2;
  private static final byte[] BY_KERNEL = {RTPROT_KERNEL};

  public static RoutingRule marked(boolean ipv6, int priority, int mark, int mask, int table) {
    Address any = Address.any(ipv6);
    return new RoutingRule(priority, mark, mask, any, any, "", table, 0, false);
  }

  public static RoutingRule from(int priority, Address source, int table) {
    return new RoutingRule(
        priority, 0, 0, source, Address.any(source.isIpv6()), "", table, 0, false);
  }

  public static RoutingRule to(int priority, Address target, int table) {
    return new RoutingRule(
        priority, 0, 0, Address.any(target.isIpv6()), target, "", table, 0, false);
  }

  public RoutingRule arrivingBy(String name) {
    return new RoutingRule(priority, mark, mask, from, to, name, table, jump, onlyGrouped);
  }

  /** Returns a copy that goes to the rule with the given priority, and looks up no table. */
  public RoutingRule jumpingTo(int other) {
    return new RoutingRule(priority, mark, mask, from, to, device, 0, other, onlyGrouped);
  }

  /** Returns a copy that accepts only routes through devices with a {@link LinkChanges#group}. */
  public RoutingRule overGroupedDevices() {
    return new RoutingRule(priority, mark, mask, from, to, device, table, jump, true);
  }

  /** Reads all rules. Selectors that this record does not have are ignored. */
  public static List<RoutingRule> read(Netlink kernel) throws IOException {
    return kernel.list(
        new NetlinkRequest().message(GET, NetlinkRequest.ALL, new byte[HEADER]),
        body ->
            Address.isIp(body.get(FIB_RULE_FAMILY_OFFSET))
                ? Optional.of(of(body))
                : Optional.empty());
  }

  private static RoutingRule of(ByteBuffer body) {
    NetlinkAttributes attributes = NetlinkAttributes.behind(HEADER, body);
    return new RoutingRule(
        attributes.get(PRIORITY).number(),
        attributes.get(MARK).number(),
        attributes.get(MASK).number(),
        Address.read(
            body.get(FIB_RULE_FAMILY_OFFSET),
            attributes.get(SOURCE),
            body.get(FIB_RULE_SRC_LEN_OFFSET)),
        Address.read(
            body.get(FIB_RULE_FAMILY_OFFSET),
            attributes.get(DESTINATION),
            body.get(FIB_RULE_DST_LEN_OFFSET)),
        attributes.get(DEVICE).text(),
        attributes.get(TABLE).number(),
        attributes.get(TARGET).number(),
        !attributes.get(IGNORED_GROUP).isEmpty());
  }

  /** Marks the rule as the kernel's, because systemd-networkd removes those of other programs. */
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
            .put(FIB_RULE_ACTION_OFFSET, jump == 0 ? LOOKUP : GOTO);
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
