package io.skep.agent.netlink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A listening, connected or half-open TCP socket, as {@code ss} shows it, with its local port. */
public record TcpSocket(int port, boolean listening, Traffic sent, Traffic received) {
  // From linux/sock_diag.h, inet_diag.h, tcp.h and netinet/tcp.h.
  private static final int NETLINK_SOCK_DIAG = 4;
  private static final int SOCK_DIAG_BY_FAMILY = 20;
  private static final byte[] FAMILIES = {Address.AF_INET, Address.AF_INET6};
  private static final byte IPPROTO_TCP = 6;
  private static final int TCP_ESTABLISHED = 1;
  private static final int TCP_SYN_RECV = 3;
  private static final int TCP_LISTEN = 10;
  private static final int INET_DIAG_REQ_V2_BYTES = 56;
  private static final int INET_DIAG_MSG_BYTES = 72;
  private static final int INET_DIAG_INFO = 2;
  private static final int IDIAG_STATES_OFFSET = 4;
  private static final int IDIAG_STATE_OFFSET = 1;
  private static final int IDIAG_SPORT_OFFSET = 4;
  private static final int TCPI_LAST_DATA_SENT_OFFSET = 44;
  private static final int TCPI_LAST_DATA_RECV_OFFSET = 52;
  private static final int TCPI_BYTES_RECEIVED_OFFSET = 128;
  private static final int TCPI_BYTES_SENT_OFFSET = 200;

  /** One direction; idle since its last data, or else since the connection was established. */
  public record Traffic(long bytes, long idleMillis) {}

  /** Reads the sockets in the network namespace of a process; throws if the process has ended. */
  public static List<TcpSocket> read(long pid) throws IOException {
    List<TcpSocket> all = new ArrayList<>();
    try (Netlink kernel = Netlink.open(pid, NETLINK_SOCK_DIAG)) {
      for (byte family : FAMILIES) {
        ByteBuffer header = NetlinkRequest.newStruct(INET_DIAG_REQ_V2_BYTES);
        header.put(family).put(IPPROTO_TCP).put((byte) (1 << (INET_DIAG_INFO - 1)));
        header.putInt(
            IDIAG_STATES_OFFSET, 1 << TCP_ESTABLISHED | 1 << TCP_SYN_RECV | 1 << TCP_LISTEN);
        all.addAll(
            kernel.list(
                new NetlinkRequest()
                    .message(SOCK_DIAG_BY_FAMILY, NetlinkRequest.NLM_F_DUMP, header),
                body -> Optional.of(parse(body))));
      }
    }
    return all;
  }

  private static TcpSocket parse(ByteBuffer body) {
    ByteBuffer info =
        NetlinkAttributes.afterHeader(INET_DIAG_MSG_BYTES, body).get(INET_DIAG_INFO).data();
    return new TcpSocket(
        (int) new NetlinkAttributes(body.slice(IDIAG_SPORT_OFFSET, Short.BYTES)).bigEndian(),
        body.get(IDIAG_STATE_OFFSET) == TCP_LISTEN,
        traffic(info, TCPI_BYTES_SENT_OFFSET, TCPI_LAST_DATA_SENT_OFFSET),
        traffic(info, TCPI_BYTES_RECEIVED_OFFSET, TCPI_LAST_DATA_RECV_OFFSET));
  }

  /** Reads two fields of tcp_info. A half-open connection has none, and counts as zeros. */
  private static Traffic traffic(ByteBuffer info, int bytesOffset, int idleOffset) {
    return info.limit() < bytesOffset + Long.BYTES
        ? new Traffic(0, 0)
        : new Traffic(info.getLong(bytesOffset), Integer.toUnsignedLong(info.getInt(idleOffset)));
  }
}
