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
  private static final MethodHandle EVENTFD = function("eventfd", INT, INT, INT);
  private static final MethodHandle EVENTFD_WRITE =
      function("eventfd_write", INT, INT, ValueLayout.JAVA_LONG);

  // From sys/eventfd.h, poll.h, linux/rtnetlink.h, nfnetlink.h and nf_tables.h.
  private static final int EFD_CLOEXEC = 0x80000;
  private static final int POLLIN = 0x1;
  private static final int POLLERR = 0x8;
  private static final int POLLFD_BYTES = 8;
  private static final int REVENTS_OFFSET = 6;
  private static final int SOCKADDR_NL_BYTES = 12;
  private static final int NL_GROUPS_OFFSET = 8;
  private static final int RTMSG_BYTES = 12;
  private static final int IFI_FAMILY_OFFSET = 0;
  private static final int IFINDEX_OFFSET = 4; // In both ifaddrmsg and ndmsg.
  private static final int AF_UNSPEC = 0;
  private static final int RTM_NEWLINK = 16;
  private static final int RTM_DELLINK = 17;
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
  private static final int TYPE_NEWGEN = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWGEN;
  private static final int RTA_OIF = 4;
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
      groupMask(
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
  private static final int NFTABLES_GROUPS = groupMask(NFNLGRP_NFTABLES);

  /** Is also notified of the changes that this process makes. */
  public interface Listener {
    /** A device was added, changed or deleted. Its IP addresses are not filled in. */
    void onLinkChange(Link device, boolean deleted);

    /** An address, a route or a neighbour of the device with this index has changed. */
    void onDeviceChange(int device);

    /** A routing rule, a network sysctl or the nftables rules have changed. */
    void onOtherChange();

    /** Notifications were lost, because the socket's buffer overflowed. */
    void onOverflow();
  }

  private final Netlink route;
  private final Netlink nftables;
  private final int closeEventFd;
  private boolean closed;

  private NetlinkEvents(Netlink route, Netlink nftables, int closeEventFd) {
    this.route = route;
    this.nftables = nftables;
    this.closeEventFd = closeEventFd;
  }

  private static int groupMask(int... numbers) {
    return Arrays.stream(numbers).map(number -> 1 << (number - 1)).sum();
  }

  /** Subscribes. Notifications queue up until {@link #listen}, which must be called. */
  public static NetlinkEvents open() throws IOException {
    Netlink route = subscribe(Netlink.NETLINK_ROUTE, ROUTE_GROUPS);
    try {
      return new NetlinkEvents(
          route, subscribe(Netlink.NETLINK_NETFILTER, NFTABLES_GROUPS), newEventFd());
    } catch (IOException e) {
      route.close();
      throw e;
    }
  }

  private static int newEventFd() {
    try {
      return (int) EVENTFD.invokeExact(0, EFD_CLOEXEC);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }

  private static Netlink subscribe(int protocol, int groups) throws IOException {
    Netlink socket = Netlink.open(0, protocol); // 0: this thread's namespace
    byte[] address =
        NetlinkRequest.newStruct(SOCKADDR_NL_BYTES)
            .putShort((short) Netlink.AF_NETLINK)
            .putInt(NL_GROUPS_OFFSET, groups)
            .array();
    int result;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment sockaddr = arena.allocateFrom(ValueLayout.JAVA_BYTE, address);
      result = (int) BIND.invokeExact(socket.fd(), sockaddr, address.length);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
    if (result != 0) {
      socket.close();
      throw new IOException(
          "cannot subscribe to notifications of the netlink protocol " + protocol);
    }
    return socket;
  }

  /** Notifies the listener until closed. Blocks in the kernel, so it needs a platform thread. */
  public void listen(Listener listener) throws IOException {
    try (route;
        nftables;
        Arena arena = Arena.ofConfined()) {
      // Three pollfd structs: the descriptor, then events and revents in one int.
      int[] entries = {route.fd(), POLLIN, nftables.fd(), POLLIN, closeEventFd, POLLIN};
      MemorySegment pollFds = arena.allocateFrom(INT, entries);
      while (await(pollFds)) {
        route.read(Integer.MAX_VALUE, (type, body) -> dispatch(type, body, listener));
        nftables.read(
            Integer.MAX_VALUE,
            (type, _) -> {
              if (type == TYPE_NEWGEN) {
                listener.onOtherChange();
              }
            });
        if (((revents(pollFds, 0) | revents(pollFds, 1)) & POLLERR) != 0) {
          listener.onOverflow();
        }
      }
    } finally {
      synchronized (this) {
        closed = true;
        Netlink.closeFd(closeEventFd);
      }
    }
  }

  /** Waits for notifications; returns false once {@link #close} was called. */
  private static boolean await(MemorySegment pollFds) {
    try {
      var _ = (int) POLL.invokeExact(pollFds, pollFds.byteSize() / POLLFD_BYTES, -1);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
    return revents(pollFds, 2) == 0;
  }

  private static int revents(MemorySegment pollFds, long index) {
    return pollFds.get(ValueLayout.JAVA_SHORT, index * POLLFD_BYTES + REVENTS_OFFSET);
  }

  private static void dispatch(int type, ByteBuffer body, Listener listener) {
    switch (type) {
      case RTM_NEWLINK, RTM_DELLINK -> {
        // A port that leaves its bridge also causes RTM_DELLINK, but with the family AF_BRIDGE.
        listener.onLinkChange(
            Links.parseLink(body, Map.of()),
            type == RTM_DELLINK && body.get(IFI_FAMILY_OFFSET) == AF_UNSPEC);
      }
      case RTM_NEWADDR, RTM_DELADDR, RTM_NEWNEIGH, RTM_DELNEIGH ->
          listener.onDeviceChange(body.getInt(IFINDEX_OFFSET));
      case RTM_NEWROUTE, RTM_DELROUTE ->
          listener.onDeviceChange(
              NetlinkAttributes.afterHeader(RTMSG_BYTES, body).get(RTA_OIF).nativeInt());
      case RTM_NEWRULE, RTM_DELRULE, RTM_NEWNETCONF -> listener.onOtherChange();
      default -> {}
    }
  }

  /** Makes {@link #listen} return. */
  @Override
  public synchronized void close() {
    try {
      if (!closed) {
        var _ = (int) EVENTFD_WRITE.invokeExact(closeEventFd, 1L);
      }
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }
}
