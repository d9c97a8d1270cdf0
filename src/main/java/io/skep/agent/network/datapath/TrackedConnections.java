package io.skep.agent.network.datapath;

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
public final class TrackedConnections {
  public static final int IPPROTO_UDP = 17;

  private static final Logger LOG = LoggerFactory.getLogger(TrackedConnections.class);

  // From linux/netfilter/nfnetlink.h, nfnetlink_conntrack.h and nf_conntrack_common.h.
  private static final int NFNL_SUBSYS_CTNETLINK = 1;
  private static final int IPCTNL_MSG_CT_GET = 1;
  private static final int IPCTNL_MSG_CT_DELETE = 2;
  private static final int IPCTNL_MSG_CT_GET_STATS = 5;
  private static final int TYPE_GET = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET;
  private static final int TYPE_DELETE = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_DELETE;
  private static final int TYPE_GET_STATS = NFNL_SUBSYS_CTNETLINK << 8 | IPCTNL_MSG_CT_GET_STATS;
  private static final int NFGENMSG_BYTES = 4;
  private static final int NFGEN_FAMILY_OFFSET = 0;
  private static final int CTA_STATS_GLOBAL_ENTRIES = 1;
  private static final int CTA_TUPLE_ORIG = 1;
  private static final int CTA_TUPLE_REPLY = 2;
  private static final int CTA_STATUS = 3;
  private static final int CTA_ZONE = 18;
  private static final int CTA_TUPLE_IP = 1;
  private static final int CTA_IP_V4_SRC = 1;
  private static final int CTA_IP_V6_SRC = 3;
  private static final int CTA_TUPLE_PROTO = 2;
  private static final int CTA_PROTO_NUM = 1;
  private static final int CTA_PROTO_SRC_PORT = 2;
  private static final int CTA_PROTO_DST_PORT = 3;
  private static final int IPS_SEEN_REPLY = 0x2;
  private static final int IPS_NAT_MASK = 0x30;

  private TrackedConnections() {}

  /** A conntrack entry. The server is the destination after DNAT; the original port is before. */
  public record Connection(
      int protocol,
      InetAddress server,
      int serverPort,
      int originalPort,
      boolean hasSeenReply,
      boolean isNatted) {}

  /** Deletes the matching entries in the namespace of a process, or of this thread if pid is 0. */
  static void flush(long pid, Predicate<Connection> filter) {
    try (Netlink kernel = Netlink.open(pid, Netlink.NETLINK_NETFILTER)) {
      // Counts first, because even an empty dump walks the entries of all network namespaces.
      AtomicLong count = new AtomicLong(1);
      kernel.query(
          new NetlinkRequest().message(TYPE_GET_STATS, 0, new byte[NFGENMSG_BYTES]),
          body ->
              count.set(
                  NetlinkAttributes.afterHeader(NFGENMSG_BYTES, body)
                      .get(CTA_STATS_GLOBAL_ENTRIES)
                      .bigEndian()));
      List<NetlinkRequest> deletions = new ArrayList<>();
      if (count.get() > 0) {
        kernel.query(
            new NetlinkRequest()
                .message(TYPE_GET, NetlinkRequest.NLM_F_DUMP, new byte[NFGENMSG_BYTES]),
            body -> {
              NetlinkAttributes entry = NetlinkAttributes.afterHeader(NFGENMSG_BYTES, body);
              if (filter.test(parse(entry))) {
                deletions.add(deleteRequest(body.get(NFGEN_FAMILY_OFFSET), entry));
              }
            });
      }
      deletions.forEach(each -> delete(kernel, each));
    } catch (IOException e) {
      LOG.debug("cannot flush conntrack entries in the namespace of process {}", pid, e);
    }
  }

  private static Connection parse(NetlinkAttributes entry) {
    NetlinkAttributes transport = entry.get(CTA_TUPLE_ORIG).get(CTA_TUPLE_PROTO);
    NetlinkAttributes addresses = entry.get(CTA_TUPLE_REPLY).get(CTA_TUPLE_IP);
    NetlinkAttributes ipv4 = addresses.get(CTA_IP_V4_SRC);
    long status = entry.get(CTA_STATUS).bigEndian();
    return new Connection(
        (int) transport.get(CTA_PROTO_NUM).bigEndian(),
        (ipv4.isEmpty() ? addresses.get(CTA_IP_V6_SRC) : ipv4).address(),
        (int) entry.get(CTA_TUPLE_REPLY).get(CTA_TUPLE_PROTO).get(CTA_PROTO_SRC_PORT).bigEndian(),
        (int) transport.get(CTA_PROTO_DST_PORT).bigEndian(),
        (status & IPS_SEEN_REPLY) != 0,
        (status & IPS_NAT_MASK) != 0);
  }

  private static NetlinkRequest deleteRequest(byte family, NetlinkAttributes entry) {
    NetlinkRequest request =
        new NetlinkRequest().message(TYPE_DELETE, 0, new byte[] {family, 0, 0, 0});
    request.nested(CTA_TUPLE_ORIG, entry.get(CTA_TUPLE_ORIG).bytes());
    return entry.get(CTA_ZONE).isEmpty()
        ? request
        : request.attribute(CTA_ZONE, entry.get(CTA_ZONE).bytes());
  }

  private static void delete(Netlink kernel, NetlinkRequest deletion) {
    try {
      kernel.query(deletion, none -> {});
    } catch (IOException e) {
      LOG.trace("a connection has ended by itself", e);
    }
  }
}
