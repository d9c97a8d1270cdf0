package io.skep.agent.netlink;

import static io.skep.model.CLibrary.function;

import io.skep.agent.netlink.Links.Link;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;

/** Subscribes to the kernel's notifications of network changes in this thread's namespace. */
public final class NetlinkEvents implements Closeable {
  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
  private static final MethodHandle BIND = function("bind", INT, INT, ValueLayout.ADDRESS, INT);
  private static final MethodHandle POLL =
      function("poll", INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, INT);
  private static final MethodHandle EVENT = function("eventfd", INT, INT, INT);
  private static final MethodHandle SIGNAL =
      function("eventfd_write", INT, INT, ValueLayout.JAVA_LONG);

  // From sys/eventfd.h, poll.h, linux/rtnetlink.h, nfnetlink.h and nf_tables.h.
  private static final int CLOSE_ON_EXEC = 0x80000;
  private static final int READABLE = 0x1;
  private static final int OVERFLOWED = 0x8;
  private static final int POLLED = 8;
  private static final int REVENTS_OFFSET = 6;
  private static final int SOCKADDR_NL_BYTES = 12;
  private static final int NL_GROUPS_OFFSET = 8;
  private static final int RTMSG_BYTES = 12;
  private static final int IFI_FAMILY_OFFSET = 0;
  private static final int IFINDEX_OFFSET = 4; // In both ifaddrmsg and ndmsg.
  private static final int AF_UNSPEC = 0;
  private static final int NEW_LINK = 16;
  private static final int DELETED_LINK = 17;
  private static final int RTM_NEWADDR = 20;
  private static final int RTM_DELADDR = 21;
  private static final int RTM_NEWROUTE = 24;
  private static final int RTM_DELROUTE = 25;
  private static final int RTM_NEWNEIGH = 28;
  private static final int RTM_DELNEIGH = 29;
  private static final int RTM_NEWRULE = 32;
  private static final int RTM_DELRULE = 33;
  private static final int RTM_NEWNETCONF = 80;
  private static final int NFNL_SUBSYS_NFTABLES = 10;
  private static final int NFT_MSG_NEWGEN = 15;
  private static final int NEW_RULES = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWGEN;
  private static final int ROUTE_DEVICE = 4;
  private static final int RTNLGRP_LINK = 1;
  private static final int RTNLGRP_NEIGH = 3;
  private static final int RTNLGRP_IPV4_IFADDR = 5;
  private static final int RTNLGRP_IPV4_ROUTE = 7;
  private static final int RTNLGRP_IPV4_RULE = 8;
  private static final int RTNLGRP_IPV6_IFADDR = 9;
  private static final int RTNLGRP_IPV6_ROUTE = 11;
  private static final int RTNLGRP_IPV6_RULE = 19;
  private static final int RTNLGRP_IPV4_NETCONF = 24;
  private static final int RTNLGRP_IPV6_NETCONF = 25;
  private static final int NFNLGRP_NFTABLES = 7;

  private static final int ROUTE_GROUPS =
      groups(
          RTNLGRP_LINK,
          RTNLGRP_NEIGH,
          RTNLGRP_IPV4_IFADDR,
          RTNLGRP_IPV4_ROUTE,
          RTNLGRP_IPV4_RULE,
          RTNLGRP_IPV6_IFADDR,
          RTNLGRP_IPV6_ROUTE,
          RTNLGRP_IPV6_RULE,
          RTNLGRP_IPV4_NETCONF,
          RTNLGRP_IPV6_NETCONF);
  private static final int NFTABLES_GROUPS = groups(NFNLGRP_NFTABLES);

  /** Is notified of all changes, including those that this process makes. */
  public interface Listener {
    /** A device was added, changed or deleted. The argument has no addresses. */
    void link(Link device, boolean gone);

    /** An address, a route or a neighbour of the device with this index has changed. */
    void onDevice(int device);

    /** A routing rule, a network sysctl or the nftables rules have changed. */
    void other();

    /** Notifications were lost, because the socket's buffer overflowed. */
    void lost();
  }

  private final Netlink route;
  private final Netlink nftables;
  private final int end;
  private boolean closed;

  private NetlinkEvents(Netlink route, Netlink nftables, int end) {
    this.route = route;
    this.nftables = nftables;
    this.end = end;
  }

  private static int groups(int... numbers) {
    return Arrays.stream(numbers).map(number -> 1 << (number - 1)).sum();
  }

  /** Subscribes. Notifications queue up until {@link #listen}, which must be called. */
  public static NetlinkEvents open() throws IOException {
    Netlink route = member(Netlink.ROUTE, ROUTE_GROUPS);
    try {
      return new NetlinkEvents(route, member(Netlink.NETFILTER, NFTABLES_GROUPS), newSignal());
    } catch (IOException e) {
      route.close();
      throw e;
    }
  }

  private static int newSignal() {
    try {
      return (int) EVENT.invokeExact(0, CLOSE_ON_EXEC);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }

  private static Netlink member(int protocol, int groups) throws IOException {
    Netlink socket = Netlink.open(0, protocol);
    byte[] address =
        NetlinkRequest.header(SOCKADDR_NL_BYTES)
            .putShort((short) Netlink.FAMILY)
            .putInt(NL_GROUPS_OFFSET, groups)
            .array();
    int result;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment place = arena.allocateFrom(ValueLayout.JAVA_BYTE, address);
      result = (int) BIND.invokeExact(socket.file(), place, address.length);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
    if (result != 0) {
      socket.close();
      throw new IOException("the kernel tells no changes by the netlink protocol " + protocol);
    }
    return socket;
  }

  /** Notifies the listener until closed. Blocks in the kernel, so it needs a platform thread. */
  public void listen(Listener listener) throws IOException {
    try (route;
        nftables;
        Arena arena = Arena.ofConfined()) {
      // Three pollfd structs: the descriptor, then events and revents in one int.
      int[] files = {route.file(), READABLE, nftables.file(), READABLE, end, READABLE};
      MemorySegment polled = arena.allocateFrom(INT, files);
      while (await(polled)) {
        route.read(Integer.MAX_VALUE, (type, body) -> tell(type, body, listener));
        nftables.read(
            Integer.MAX_VALUE,
            (type, _) -> {
              if (type == NEW_RULES) {
                listener.other();
              }
            });
        if (((happened(polled, 0) | happened(polled, 1)) & OVERFLOWED) != 0) {
          listener.lost();
        }
      }
    } finally {
      synchronized (this) {
        closed = true;
        Netlink.closeFile(end);
      }
    }
  }

  /** Waits for notifications; returns false once {@link #close} was called. */
  private static boolean await(MemorySegment polled) {
    try {
      var _ = (int) POLL.invokeExact(polled, polled.byteSize() / POLLED, -1);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
    return happened(polled, 2) == 0;
  }

  private static int happened(MemorySegment polled, long file) {
    return polled.get(ValueLayout.JAVA_SHORT, file * POLLED + REVENTS_OFFSET);
  }

  private static void tell(int type, ByteBuffer body, Listener listener) {
    switch (type) {
      case NEW_LINK, DELETED_LINK -> {
        // A port that leaves its bridge also causes RTM_DELLINK, but with the family AF_BRIDGE.
        listener.link(
            Links.link(body, Map.of()),
            type == DELETED_LINK && body.get(IFI_FAMILY_OFFSET) == AF_UNSPEC);
      }
      case RTM_NEWADDR, RTM_DELADDR, RTM_NEWNEIGH, RTM_DELNEIGH ->
          listener.onDevice(body.getInt(IFINDEX_OFFSET));
      case RTM_NEWROUTE, RTM_DELROUTE ->
          listener.onDevice(NetlinkAttributes.behind(RTMSG_BYTES, body).get(ROUTE_DEVICE).number());
      case RTM_NEWRULE, RTM_DELRULE, RTM_NEWNETCONF -> listener.other();
      default -> {}
    }
  }

  /** Makes {@link #listen} return. */
  @Override
  public synchronized void close() {
    try {
      if (!closed) {
        var _ = (int) SIGNAL.invokeExact(end, 1L);
      }
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }
}
