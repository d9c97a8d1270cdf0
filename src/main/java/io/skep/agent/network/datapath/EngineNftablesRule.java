package io.skep.agent.network.datapath;

import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.NetlinkAttributes;
import io.skep.agent.netlink.NetlinkRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lets the routing mesh pass the nftables backend of Docker 29. That backend has no chain for
 * users, and drops ports that it has not published, so the rule must be in the engine's own table.
 */
final class EngineNftablesRule {
  private static final String TABLE = "docker-bridges";
  private static final String CHAIN = "filter-FORWARD";
  private static final String COMMENT = "skep-mesh";

  // From linux/netfilter.h, netfilter/nfnetlink.h and netfilter/nf_tables.h.
  private static final int NFNL_SUBSYS_NFTABLES = 10;
  private static final int NFT_MSG_GETRULE = 7;
  private static final int TYPE_GETRULE = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETRULE;
  private static final int NFGENMSG_BYTES = 4;
  private static final int NFTA_RULE_TABLE = 1;
  private static final int NFTA_RULE_CHAIN = 2;
  private static final int NFTA_RULE_HANDLE = 3;
  private static final int NFTA_RULE_USERDATA = 7;
  private static final byte NFPROTO_IPV4 = 2;
  private static final byte NFPROTO_IPV6 = 10;
  private static final Map<String, Byte> FAMILIES = Map.of("ip", NFPROTO_IPV4, "ip6", NFPROTO_IPV6);

  private record Rule(long handle, boolean ours) {}

  private EngineNftablesRule() {}

  /** Returns the commands that add or remove the rule; none if the engine uses iptables. */
  static List<RepairCommand> repairCommands(boolean needed) throws IOException {
    List<RepairCommand> all = new ArrayList<>();
    for (Map.Entry<String, Byte> family : FAMILIES.entrySet()) {
      String chain = family.getKey() + " " + TABLE + " " + CHAIN;
      List<Rule> rules = rules(family.getValue());
      List<Rule> ours = rules.stream().filter(Rule::ours).toList();
      if (!needed) {
        ours.forEach(
            rule ->
                all.add(
                    new RepairCommand(
                        "", "nft delete rule " + chain + " handle " + rule.handle())));
      } else if (ours.isEmpty() && !rules.isEmpty()) {
        // No description, as this is routine: the engine rewrites its table whenever it starts.
        all.add(
            new RepairCommand(
                "",
                "nft 'insert rule %s oifname { %s } ct status dnat accept comment \"%s\"'"
                    .formatted(chain, MeshBaseChains.quoted(MeshAddresses.BRIDGES), COMMENT)));
      }
    }
    return all;
  }

  private static List<Rule> rules(byte family) throws IOException {
    try (Netlink kernel = Netlink.open(0, Netlink.NETLINK_NETFILTER)) {
      return kernel.list(
          new NetlinkRequest()
              .message(TYPE_GETRULE, NetlinkRequest.NLM_F_DUMP, new byte[] {family, 0, 0, 0})
              .attribute(NFTA_RULE_TABLE, TABLE)
              .attribute(NFTA_RULE_CHAIN, CHAIN),
          body -> {
            NetlinkAttributes rule = NetlinkAttributes.afterHeader(NFGENMSG_BYTES, body);
            String comment =
                new String(rule.get(NFTA_RULE_USERDATA).bytes(), StandardCharsets.ISO_8859_1);
            return Optional.of(
                new Rule(rule.get(NFTA_RULE_HANDLE).bigEndian(), comment.contains(COMMENT)));
          });
    }
  }
}
