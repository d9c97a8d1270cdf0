package io.skep.protocol.probe;

import static io.skep.model.CLibrary.function;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Detects closed UDP ports of other hosts from their ICMP "port unreachable" messages.
 *
 * <p>Reads raw sockets, because a kernel sends only one such message per second to each host, and
 * under load that message is about an overlay packet, not about our probe. Detects nothing without
 * {@code CAP_NET_RAW}.
 */
final class ClosedPorts implements AutoCloseable {
  private static final ValueLayout INT = ValueLayout.JAVA_INT;
  private static final ValueLayout LONG = ValueLayout.JAVA_LONG;
  private static final ValueLayout POINTER = ValueLayout.ADDRESS;
  private static final MethodHandle SOCKET = function("socket", INT, INT, INT, INT);
  private static final MethodHandle RECVFROM =
      function("recvfrom", LONG, INT, POINTER, LONG, INT, POINTER, POINTER);
  private static final MethodHandle CLOSE = function("close", INT, INT);
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int SOCK_RAW_CLOEXEC = 3 | 0x80000;
  private static final int IPPROTO_ICMP = 1;
  private static final int IPPROTO_ICMPV6 = 58;
  private static final int IPPROTO_UDP = 17;
  private static final int MSG_DONTWAIT = 0x40;
  private static final int MAX_MESSAGES_PER_POLL = 1024;

  /** Enough for the headers of an ICMP message and of the packet that it quotes. */
  private static final int BUFFER_BYTES = 160;

  private final int ipv4;
  private final int ipv6;

  private ClosedPorts(int ipv4, int ipv6) {
    this.ipv4 = ipv4;
    this.ipv6 = ipv6;
  }

  static ClosedPorts open() {
    try {
      return new ClosedPorts(
          (int) SOCKET.invokeExact(AF_INET, SOCK_RAW_CLOEXEC, IPPROTO_ICMP),
          (int) SOCKET.invokeExact(AF_INET6, SOCK_RAW_CLOEXEC, IPPROTO_ICMPV6));
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }

  /** Returns the ports that were reported as closed since the last call. Does not block. */
  Set<InetSocketAddress> poll() {
    Set<InetSocketAddress> closed = new HashSet<>();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(BUFFER_BYTES);
      MemorySegment from = arena.allocate(BUFFER_BYTES);
      MemorySegment fromLength = arena.allocate(ValueLayout.JAVA_INT);
      for (int socket : new int[] {ipv4, ipv6}) {
        for (int i = 0; socket >= 0 && i < MAX_MESSAGES_PER_POLL; i++) {
          fromLength.set(ValueLayout.JAVA_INT, 0, BUFFER_BYTES);
          long length =
              (long)
                  RECVFROM.invokeExact(
                      socket, buffer, (long) BUFFER_BYTES, MSG_DONTWAIT, from, fromLength);
          if (length < 0) {
            break;
          }
          byte[] message = buffer.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
          byte[] sender = from.asSlice(8, 16).toArray(ValueLayout.JAVA_BYTE); // sin6_addr
          (socket == ipv4 ? parseIcmp(message) : parseIcmpv6(sender, message))
              .ifPresent(closed::add);
        }
      }
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
    return closed;
  }

  /** Parses ICMP type 3, code 3 with its IP header. 0x45 begins an IPv4 header without options. */
  static Optional<InetSocketAddress> parseIcmp(byte[] packet) throws UnknownHostException {
    boolean isPortUnreachable =
        packet.length >= 52
            && packet[0] == 0x45
            && packet[20] == 3
            && packet[21] == 3
            && packet[28] == 0x45
            && packet[37] == IPPROTO_UDP; // the ICMP header is at 20, the quoted packet at 28
    return isPortUnreachable
        ? quotedDestination(Arrays.copyOfRange(packet, 12, 16), packet, 44)
        : Optional.empty();
  }

  /** Parses ICMPv6 type 1, code 4. It arrives without IP header, and quotes a packet at byte 8. */
  static Optional<InetSocketAddress> parseIcmpv6(byte[] sender, byte[] message)
      throws UnknownHostException {
    boolean isPortUnreachable =
        message.length >= 52 && message[0] == 1 && message[1] == 4 && message[14] == IPPROTO_UDP;
    return isPortUnreachable ? quotedDestination(sender, message, 32) : Optional.empty();
  }

  /**
   * Returns the destination of the quoted packet (address at {@code offset}, then the UDP header).
   * Empty unless that host itself sent the message, because a firewall on the way may send one too.
   */
  private static Optional<InetSocketAddress> quotedDestination(
      byte[] sender, byte[] message, int offset) throws UnknownHostException {
    int end = offset + sender.length;
    int port = ByteBuffer.wrap(message).getChar(end + 2);
    return Arrays.equals(sender, Arrays.copyOfRange(message, offset, end))
        ? Optional.of(new InetSocketAddress(InetAddress.getByAddress(sender), port))
        : Optional.empty();
  }

  @Override
  public void close() {
    for (int socket : new int[] {ipv4, ipv6}) {
      try {
        var _ = socket < 0 ? 0 : (int) CLOSE.invokeExact(socket);
      } catch (Throwable e) {
        throw new IllegalStateException("cannot call the kernel", e);
      }
    }
  }
}
