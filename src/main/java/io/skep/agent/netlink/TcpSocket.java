package io.skep.agent.netlink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A listening, connected or half-open TCP socket, as {@code ss} shows it, with its local port. */
public record TcpSocket(int port, boolean listens, Traffic sent, Traffic received) {
  // From linux/sock_diag.h, inet_diag.h, tcp.h and netinet/tcp.h.
  private static final int SOCK_DIAG = 4;
  private static final int BY_FAMILY = 20;
  private static final byte[] FAMILIES = {Address.IPV4, Address.IPV6};
  private static final byte TCP = 6;
  private static final int ESTABLISHED = 1;
  private static final int SYN_RECEIVED = 3;
  private static final int LISTEN = 10;
  private static final int REQUEST_HEADER = 56;
  private static final int HEADER = 72;
  private static final int INFO = 2;
  private static final int IDIAG_STATES_OFFSET = 4;
  private static final int IDIAG_STATE_OFFSET = 1;
  private static final int IDIAG_SPORT_OFFSET = 4;
  private static final int LAST_SENT = 44;
  private static final int LAST_RECEIVED = 52;
  private static final int BYTES_RECEIVED = 128;
  private static final int BYTES_SENT = 200;

  /**
   * The data of one direction.
   *
   * @param age the time since the last data, or since the connection was established
   */
  public record Traffic(long bytes, long age) {}

  /** Reads the sockets in the network namespace of a process; throws if the process has ended. */
  public static List<TcpSocket> read(long pid) throws IOException {
    List<TcpSocket> all = new ArrayList<>();
    try (Netlink kernel = Netlink.open(pid, SOCK_DIAG)) {
      for (byte family : FAMILIES) {
        ByteBuffer header = NetlinkRequest.header(REQUEST_HEADER);
        header.put(family).put(TCP).put((byte) (1 << (INFO - 1)));
        header.putInt(IDIAG_STATES_OFFSET, 1 << ESTABLISHED | 1 << SYN_RECEIVED | 1 << LISTEN);
        all.addAll(
            kernel.list(
                new NetlinkRequest().message(BY_FAMILY, NetlinkRequest.ALL, header),
                body -> Optional.of(of(body))));
      }
    }
    return all;
  }

  private static TcpSocket of(ByteBuffer body) {
    ByteBuffer info = NetlinkAttributes.behind(HEADER, body).get(INFO).data();
    return new TcpSocket(
        (int) new NetlinkAttributes(body.slice(IDIAG_SPORT_OFFSET, Short.BYTES)).networkNumber(),
        body.get(IDIAG_STATE_OFFSET) == LISTEN,
        traffic(info, BYTES_SENT, LAST_SENT),
        traffic(info, BYTES_RECEIVED, LAST_RECEIVED));
  }

  /** Reads two fields of tcp_info. A half-open connection has none, and counts as zeros. */
  private static Traffic traffic(ByteBuffer info, int bytes, int age) {
    return info.limit() < bytes + Long.BYTES
        ? new Traffic(0, 0)
        : new Traffic(info.getLong(bytes), Integer.toUnsignedLong(info.getInt(age)));
  }
}
