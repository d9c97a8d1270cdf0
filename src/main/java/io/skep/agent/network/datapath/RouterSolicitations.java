package io.skep.agent.network.datapath;

import static io.skep.model.CLibrary.function;

import io.skep.agent.engine.HostIpv6;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Netlink;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends IPv6 router solicitations, so that the host immediately regains routes that it learned from
 * router advertisements. Unsolicited advertisements come only every few minutes.
 */
public final class RouterSolicitations {
  private static final Logger LOG = LoggerFactory.getLogger(RouterSolicitations.class);
  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
  private static final ValueLayout LONG = ValueLayout.JAVA_LONG;
  private static final ValueLayout POINTER = ValueLayout.ADDRESS;
  private static final MethodHandle SOCKET = function("socket", INT, INT, INT, INT);
  private static final MethodHandle SETSOCKOPT =
      function("setsockopt", INT, INT, INT, INT, POINTER, INT);
  private static final MethodHandle SENDTO =
      function("sendto", LONG, INT, POINTER, LONG, INT, POINTER, INT);

  // From sys/socket.h, netinet/in.h and netinet/icmp6.h.
  private static final int AF_INET6 = 10;
  private static final int SOCK_RAW = 3;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int SOCKET_TYPE = SOCK_RAW | SOCK_CLOEXEC;
  private static final int IPPROTO_ICMPV6 = 58;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPV6_MULTICAST_HOPS = 18;
  private static final int ND_ROUTER_SOLICIT = 133;
  private static final int SOCKADDR_IN6_BYTES = 28;
  private static final int SIN6_ADDR_OFFSET = 8;
  private static final int SIN6_SCOPE_ID_OFFSET = 24;

  private RouterSolicitations() {}

  /** Makes the host's uplinks accept router advertisements again, and solicits one on each. */
  public static void restoreRoutes() {
    try {
      Links host = Links.read(0); // PID 0: this thread's network namespace
      for (String device : HostIpv6.restoreAcceptRa()) {
        if (host.named(device).filter(RouterSolicitations::send).isEmpty()) {
          LOG.debug("no router solicitation on {}", device);
        }
      }
    } catch (IOException e) {
      LOG.warn("cannot keep the IPv6 routes that routers advertise: {}", e.toString());
    }
  }

  private static boolean send(Link device) {
    ByteBuffer allRouters = ByteBuffer.allocate(SOCKADDR_IN6_BYTES).order(ByteOrder.nativeOrder());
    allRouters
        .putShort((short) AF_INET6)
        .put(SIN6_ADDR_OFFSET, InetAddress.ofLiteral("ff02::2").getAddress());
    allRouters.putInt(SIN6_SCOPE_ID_OFFSET, device.index());
    try (Arena arena = Arena.ofConfined()) {
      int socket = (int) SOCKET.invokeExact(AF_INET6, SOCKET_TYPE, IPPROTO_ICMPV6);
      if (socket < 0) {
        return false;
      }
      // Routers require a hop limit of 255. The kernel adds the checksum.
      MemorySegment hops = arena.allocateFrom(INT, 255);
      MemorySegment message =
          arena.allocateFrom(
              ValueLayout.JAVA_BYTE, new byte[] {(byte) ND_ROUTER_SOLICIT, 0, 0, 0, 0, 0, 0, 0});
      MemorySegment to = arena.allocateFrom(ValueLayout.JAVA_BYTE, allRouters.array());
      boolean sent =
          (int)
                      SETSOCKOPT.invokeExact(
                          socket, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, hops, Integer.BYTES)
                  == 0
              && (long)
                      SENDTO.invokeExact(
                          socket, message, message.byteSize(), 0, to, SOCKADDR_IN6_BYTES)
                  > 0;
      return Netlink.closeFd(socket) && sent;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }
}
