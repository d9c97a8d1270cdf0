package io.skep.agent.network.datapath;

import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.NetlinkAttributes;
import io.skep.agent.netlink.NetlinkRequest;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the nftables generation of network namespaces, a counter that the kernel increments on
 * every change. That detects changes without starting a process or listing thousands of rules.
 */
public final class RuleChanges {
  private static final Logger LOG = LoggerFactory.getLogger(RuleChanges.class);

  // From linux/netfilter/nfnetlink.h and nf_tables.h.
  private static final int NFNL_SUBSYS_NFTABLES = 10;
  private static final int NFT_MSG_GETTABLE = 1;
  private static final int NFT_MSG_GETGEN = 16;
  private static final int TYPE_GETGEN = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETGEN;
  private static final int TYPE_GETTABLE = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETTABLE;
  private static final int NFTA_GEN_ID = 1;
  private static final int NFTA_TABLE_NAME = 1;
  private static final int NFGENMSG_BYTES = 4;

  private RuleChanges() {}

  /** Returns the generations by PID, where 0 is this thread. Omits processes that have ended. */
  static Map<Long, Long> generations(Collection<Long> pids) {
    Map<Long, Long> generations = new TreeMap<>();
    NetlinkRequest request = new NetlinkRequest().message(TYPE_GETGEN, 0, new byte[NFGENMSG_BYTES]);
    for (long pid : Set.copyOf(pids)) {
      try (Netlink kernel = Netlink.open(pid, Netlink.NETLINK_NETFILTER)) {
        kernel.query(
            request,
            body ->
                generations.put(
                    pid,
                    NetlinkAttributes.afterHeader(NFGENMSG_BYTES, body)
                        .get(NFTA_GEN_ID)
                        .bigEndian()));
      } catch (IOException e) {
        LOG.debug("cannot read the nftables generation in the namespace of process {}", pid, e);
      }
    }
    return generations;
  }

  /** Returns the names of the nftables tables in this thread's namespace. */
  public static List<String> tables() throws IOException {
    try (Netlink kernel = Netlink.open(0, Netlink.NETLINK_NETFILTER)) {
      return kernel.list(
          new NetlinkRequest()
              .message(TYPE_GETTABLE, NetlinkRequest.NLM_F_DUMP, new byte[NFGENMSG_BYTES]),
          body ->
              Optional.of(
                  NetlinkAttributes.afterHeader(NFGENMSG_BYTES, body).get(NFTA_TABLE_NAME).text()));
    }
  }
}
