package io.skep.agent.network;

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
 * Tells whether somebody has changed the nftables rules of a network namespace. The kernel counts
 * their changes, so this needs no process and no look at the rules, of which there may be
 * thousands.
 */
final class RuleChanges {
  private static final Logger LOG = LoggerFactory.getLogger(RuleChanges.class);

  // Constants of the kernel's interface.
  private static final int GET_COUNT = 10 << 8 | 16;
  private static final int GET_TABLES = 10 << 8 | 1;
  private static final int COUNT = 1;
  private static final int NAME = 1;
  private static final int HEADER = 4;

  private RuleChanges() {}

  /**
   * Returns the number of changes so far in each namespace.
   *
   * @param pids a process in each; 0 for this thread's own. Those that have ended are left out
   */
  static Map<Long, Long> counts(Collection<Long> pids) {
    Map<Long, Long> counts = new TreeMap<>();
    NetlinkRequest request = new NetlinkRequest().message(GET_COUNT, 0, new byte[HEADER]);
    for (long pid : Set.copyOf(pids)) {
      try (Netlink kernel = Netlink.open(pid, Netlink.NETFILTER)) {
        kernel.ask(
            request,
            body ->
                counts.put(pid, NetlinkAttributes.behind(HEADER, body).get(COUNT).networkNumber()));
      } catch (IOException e) {
        LOG.debug("no count of changed rules beside process {}", pid, e);
      }
    }
    return counts;
  }

  /** The names of the tables in this thread's namespace. */
  static List<String> tables() throws IOException {
    try (Netlink kernel = Netlink.open(0, Netlink.NETFILTER)) {
      return kernel.list(
          new NetlinkRequest().message(GET_TABLES, NetlinkRequest.ALL, new byte[HEADER]),
          body -> Optional.of(NetlinkAttributes.behind(HEADER, body).get(NAME).text()));
    }
  }
}
