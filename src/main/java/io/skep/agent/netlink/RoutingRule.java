package io.skep.agent.netlink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A policy routing rule, like a line of {@code ip rule}.
 *
 * @param markMask the bits of a packet's mark that must match {@code mark}; 0 for none
 * @param from the source prefix, which also determines the IP version
 * @param device the name of the input device; empty for any
 * @param table the table to look up; 0 for another action
 * @param jump the priority of the rule to go to; 0 for another action
 * @param onlyGrouped whether to ignore routes through devices of the default group, 0
 */
public record RoutingRule(
    int priority,
    int mark,
    int markMask,
    Address from,
    Address to,
    String device,
    int table,
    int jump,
    boolean onlyGrouped)
    implements TableEntry {
  // From linux/rtnetlink.h and fib_rules.h.
  private static final int RTM_NEWRULE = 32;
  private static final int RTM_DELRULE = 33;
  private static final int RTM_GETRULE = 34;
  private static final int FIB_RULE_HDR_BYTES = 12;
  private static final int FRA_DST = 1;
  private static final int FRA_SRC = 2;
  private static final int FRA_IIFNAME = 3;
  private static final int FRA_GOTO = 4;
  private static final int FRA_PRIORITY = 6;
  private static final int FRA_FWMARK = 10;
  private static final int FRA_SUPPRESS_IFGROUP = 13;
  private static final int FRA_TABLE = 15;
  private static final int FRA_FWMASK = 16;
  private static final int FRA_PROTOCOL = 21;
  private static final byte FR_ACT_TO_TBL = 1;
  private static final byte FR_ACT_GOTO = 2;
  private static final int FIB_RULE_FAMILY_OFFSET = 0;
  private static final int FIB_RULE_DST_LEN_OFFSET = 1;
  private static final int FIB_RULE_SRC_LEN_OFFSET = 2;
  private static final int FIB_RULE_ACTION_OFFSET = 7;
  private static final byte RTPROT_KERNEL = 2;
  private static final byte[] KERNEL_PROTOCOL = {RTPROT_KERNEL};

  public static RoutingRule forMark(boolean ipv6, int priority, int mark, int mask, int table) {
    Address any = Address.any(ipv6);
    return new RoutingRule(priority, mark, mask, any, any, "", table, 0, false);
  }

  public static RoutingRule forSource(int priority, Address source, int table) {
    return new RoutingRule(
        priority, 0, 0, source, Address.any(source.isIpv6()), "", table, 0, false);
  }

  public static RoutingRule forDestination(int priority, Address destination, int table) {
    return new RoutingRule(
        priority, 0, 0, Address.any(destination.isIpv6()), destination, "", table, 0, false);
  }

  public RoutingRule withInputDevice(String name) {
    return new RoutingRule(priority, mark, markMask, from, to, name, table, jump, onlyGrouped);
  }

  /** Returns a copy that goes to the rule with the given priority, and looks up no table. */
  public RoutingRule jumpingTo(int targetPriority) {
    return new RoutingRule(
        priority, mark, markMask, from, to, device, 0, targetPriority, onlyGrouped);
  }

  /** Returns a copy that ignores routes through devices of the default device group, 0. */
  public RoutingRule onlyGroupedDevices() {
    return new RoutingRule(priority, mark, markMask, from, to, device, table, jump, true);
  }

  /** Reads all rules. Selectors that this record does not have are ignored. */
  public static List<RoutingRule> read(Netlink kernel) throws IOException {
    return kernel.list(
        new NetlinkRequest()
            .message(RTM_GETRULE, NetlinkRequest.NLM_F_DUMP, new byte[FIB_RULE_HDR_BYTES]),
        body ->
            Address.isIpFamily(body.get(FIB_RULE_FAMILY_OFFSET))
                ? Optional.of(parse(body))
                : Optional.empty());
  }

  private static RoutingRule parse(ByteBuffer body) {
    NetlinkAttributes attributes = NetlinkAttributes.afterHeader(FIB_RULE_HDR_BYTES, body);
    return new RoutingRule(
        attributes.get(FRA_PRIORITY).nativeInt(),
        attributes.get(FRA_FWMARK).nativeInt(),
        attributes.get(FRA_FWMASK).nativeInt(),
        Address.read(
            body.get(FIB_RULE_FAMILY_OFFSET),
            attributes.get(FRA_SRC),
            body.get(FIB_RULE_SRC_LEN_OFFSET)),
        Address.read(
            body.get(FIB_RULE_FAMILY_OFFSET),
            attributes.get(FRA_DST),
            body.get(FIB_RULE_DST_LEN_OFFSET)),
        attributes.get(FRA_IIFNAME).text(),
        attributes.get(FRA_TABLE).nativeInt(),
        attributes.get(FRA_GOTO).nativeInt(),
        !attributes.get(FRA_SUPPRESS_IFGROUP).isEmpty());
  }

  /** Marks the rule as the kernel's, because systemd-networkd removes those of other programs. */
  @Override
  public NetlinkRequest addRequest() {
    return request(RTM_NEWRULE, NetlinkRequest.CREATE_EXCLUSIVE)
        .attribute(FRA_PROTOCOL, KERNEL_PROTOCOL);
  }

  @Override
  public NetlinkRequest deleteRequest() {
    return request(RTM_DELRULE, 0);
  }

  private NetlinkRequest request(int type, int flags) {
    ByteBuffer header =
        NetlinkRequest.newStruct(FIB_RULE_HDR_BYTES)
            .put(from.family())
            .put((byte) to.prefixLength())
            .put((byte) from.prefixLength())
            .put(FIB_RULE_ACTION_OFFSET, jump == 0 ? FR_ACT_TO_TBL : FR_ACT_GOTO);
    NetlinkRequest request =
        new NetlinkRequest()
            .message(type, flags, header)
            .attribute(FRA_PRIORITY, priority)
            .attribute(jump == 0 ? FRA_TABLE : FRA_GOTO, jump == 0 ? table : jump);
    if (markMask != 0) {
      request.attribute(FRA_FWMARK, mark).attribute(FRA_FWMASK, markMask);
    }
    if (onlyGrouped) {
      request.attribute(FRA_SUPPRESS_IFGROUP, 0);
    }
    if (from.prefixLength() > 0) {
      request.attribute(FRA_SRC, from.ip());
    }
    if (to.prefixLength() > 0) {
      request.attribute(FRA_DST, to.ip());
    }
    return device.isEmpty() ? request : request.attribute(FRA_IIFNAME, device);
  }

  @Override
  public List<?> key() {
    return List.of(this);
  }
}
