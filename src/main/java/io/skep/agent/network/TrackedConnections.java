package io.skep.agent.network;

import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.NetlinkAttributes;
import io.skep.agent.netlink.NetlinkRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes conntrack entries, so that the next packets of those connections are routed afresh. */
final class TrackedConnections {
  static final int UDP = 17;

  private static final Logger LOG = LoggerFactory.getLogger(TrackedConnections.class);

  // From linux/netfilter/nfnetlink.h, nfnetlink_conntrack.h and nf_conntrack_common.h.
  private static final int NFNL_SUBSYS_CTNETLINK = 1;
  private static final int IPCTNL_MSG_CT_GET = 1;
  private static final int IPCTNL_MSG_CT_DELETE = 2;
  private static final int IPCTNL_MSG_CT_GET_STATS = 5;
  private static final int GET = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET;
  private static final int DELETE = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_DELETE;
  private static final int GET_COUNT = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET_STATS;
  private static final int HEADER = 4;
  private static final int NFGEN_FAMILY_OFFSET = 0;
  private static final int COUNT = 1;
  private static final int ORIGINAL = 1;
  private static final int REPLY = 2;
  private static final int STATUS = 3;
  private static final int ZONE = 18;
  private static final int ADDRESSES = 1;
  private static final int SOURCE = 1;
  private static final int SOURCE6 = 3;
  private static final int TRANSPORT = 2;
  private static final int PROTOCOL = 1;
  private static final int SOURCE_PORT = 2;
  private static final int DESTINATION_PORT = 3;
  private static final int SEEN_REPLY = 0x2;
  private static final int TRANSLATED = 0x30;

  private TrackedConnections() {}

  /**
   * A conntrack entry.
   *
   * @param server the source address of replies, which is the destination after DNAT
   * @param serverPort the source port of replies
   * @param port the destination port before DNAT
   * @param translated whether NAT has changed an address or port
   */
  record Connection(
      int protocol,
      InetAddress server,
      int serverPort,
      int port,
      boolean answered,
      boolean translated) {}

  /** Deletes the matching entries in the namespace of a process, or of this thread if pid is 0. */
  static void forget(long pid, Predicate<Connection> chosen) {
    try (Netlink kernel = Netlink.open(pid, Netlink.NETFILTER)) {
      // Counts first, as even an empty dump walks the table of all namespaces.
      AtomicLong count = new AtomicLong(1);
      kernel.ask(
          new NetlinkRequest().message(GET_COUNT, 0, new byte[HEADER]),
          body -> count.set(NetlinkAttributes.behind(HEADER, body).get(COUNT).networkNumber()));
      List<NetlinkRequest> deletions = new ArrayList<>();
      if (count.get() > 0) {
        kernel.ask(
            new NetlinkRequest().message(GET, NetlinkRequest.ALL, new byte[HEADER]),
            body -> {
              NetlinkAttributes entry = NetlinkAttributes.behind(HEADER, body);
              if (chosen.test(connection(entry))) {
                deletions.add(deletion(body.get(NFGEN_FAMILY_OFFSET), entry));
              }
            });
      }
      deletions.forEach(each -> delete(kernel, each));
    } catch (IOException e) {
      LOG.debug("cannot forget connections beside process {}", pid, e);
    }
  }

  private static Connection connection(NetlinkAttributes entry) {
    NetlinkAttributes transport = entry.get(ORIGINAL).get(TRANSPORT);
    NetlinkAttributes addresses = entry.get(REPLY).get(ADDRESSES);
    NetlinkAttributes ipv4 = addresses.get(SOURCE);
    long status = entry.get(STATUS).networkNumber();
    return new Connection(
        (int) transport.get(PROTOCOL).networkNumber(),
        (ipv4.isEmpty() ? addresses.get(SOURCE6) : ipv4).address(),
        (int) entry.get(REPLY).get(TRANSPORT).get(SOURCE_PORT).networkNumber(),
        (int) transport.get(DESTINATION_PORT).networkNumber(),
        (status & SEEN_REPLY) != 0,
        (status & TRANSLATED) != 0);
  }

  private static NetlinkRequest deletion(byte family, NetlinkAttributes entry) {
    NetlinkRequest request = new NetlinkRequest().message(DELETE, 0, new byte[] {family, 0, 0, 0});
    request.nested(ORIGINAL, entry.get(ORIGINAL).bytes());
    return entry.get(ZONE).isEmpty() ? request : request.attribute(ZONE, entry.get(ZONE).bytes());
  }

  private static void delete(Netlink kernel, NetlinkRequest deletion) {
    try {
      kernel.ask(deletion, none -> {});
    } catch (IOException e) {
      LOG.trace("a connection has ended by itself", e);
    }
  }
}
