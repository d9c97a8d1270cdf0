package io.skep.agent.netlink;

import static io.skep.model.CLibrary.function;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A netlink socket. The kernel queues its response before {@code send} returns, so no method waits
 * for one. Not thread-safe.
 */
public final class Netlink implements Closeable {
  public static final int NETLINK_ROUTE = 0;
  public static final int NETLINK_NETFILTER = 12;

  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
  private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;
  private static final ValueLayout POINTER = ValueLayout.ADDRESS;
  private static final MethodHandle SOCKET = function("socket", INT, INT, INT, INT);
  private static final MethodHandle SEND = function("send", LONG, INT, POINTER, LONG, INT);
  private static final MethodHandle RECV = function("recv", LONG, INT, POINTER, LONG, INT);
  private static final MethodHandle SETSOCKOPT =
      function("setsockopt", INT, INT, INT, INT, POINTER, INT);
  private static final MethodHandle CLOSE = function("close", INT, INT);

  // From sys/socket.h and linux/netlink.h.
  static final int AF_NETLINK = 16;
  private static final int SOCK_RAW = 3;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_DONTWAIT = 0x40;
  private static final int NLMSG_ERROR = 2;
  private static final int NLMSG_DONE = 3;
  private static final int NLM_F_DUMP_INTR = 0x10;
  private static final int NLM_F_ACK_TLVS = 0x200;
  private static final int NLMSGERR_ATTR_MSG = 1;
  private static final int SOL_NETLINK = 270;
  private static final int NETLINK_CAP_ACK = 10;
  private static final int NETLINK_EXT_ACK = 11;
  private static final int NETLINK_GET_STRICT_CHK = 12;
  private static final int NLMSG_ALIGNTO = 4;
  private static final int NLMSG_TYPE_OFFSET = 4;
  private static final int NLMSG_FLAGS_OFFSET = 6;

  /** Errors omit the request and carry a message, and dumps honour their filters. */
  private static final int[] ROUTE_SOCKET_OPTIONS = {
    NETLINK_CAP_ACK, NETLINK_EXT_ACK, NETLINK_GET_STRICT_CHK
  };

  /** How often to try a dump that concurrent changes keep interrupting. */
  private static final int MAX_DUMP_ATTEMPTS = 20;

  /** The maximum size of one datagram of a response. */
  private static final int RECEIVE_BUFFER_BYTES = 32_768;

  /** Closes in the background, as {@code close} blocks 10 ms or more after a change of rules. */
  private static final Executor CLOSER =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("netlink").factory());

  private final int socket;

  private Netlink(int socket) {
    this.socket = socket;
  }

  /** Opens a socket in the network namespace of a running process; for pid 0, of this thread. */
  public static Netlink open(long pid, int protocol) throws IOException {
    return pid == 0 ? open(protocol) : ContainerSockets.open(pid, () -> open(protocol));
  }

  private static Netlink open(int protocol) throws IOException {
    int socket;
    try {
      socket = (int) SOCKET.invokeExact(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
    if (socket < 0) {
      throw new IOException("the kernel refuses a netlink socket of protocol " + protocol);
    }
    Netlink opened = new Netlink(socket);
    if (protocol == NETLINK_ROUTE) {
      Arrays.stream(ROUTE_SOCKET_OPTIONS).forEach(opened::enableOption);
    }
    return opened;
  }

  private void enableOption(int option) {
    try (Arena arena = Arena.ofConfined()) {
      var _ =
          (int)
              SETSOCKOPT.invokeExact(
                  socket, SOL_NETLINK, option, arena.allocateFrom(INT, 1), Integer.BYTES);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }

  int fd() {
    return socket;
  }

  /** Sends a request that returns no data; throws if the kernel rejects it. */
  public void change(NetlinkRequest request) throws IOException {
    query(request, _ -> {});
  }

  /** Sends a delete request, and ignores the error that the object does not exist. */
  public void remove(NetlinkRequest request) throws IOException {
    try {
      change(request);
    } catch (NetlinkException e) {
      if (!e.isNotFound()) {
        throw e;
      }
    }
  }

  /** Sends a query and parses its results, skipping empty ones. Retries an interrupted dump. */
  public <T> List<T> list(NetlinkRequest request, Function<ByteBuffer, Optional<T>> parser)
      throws IOException {
    for (int attempt = 0; attempt < MAX_DUMP_ATTEMPTS; attempt++) {
      List<T> all = new ArrayList<>();
      if (query(request, body -> parser.apply(body).ifPresent(all::add))) {
        return all;
      }
    }
    throw new IOException(
        "the network settings of this host change faster than they can be listed");
  }

  /**
   * Sends a request, and calls back with each response body, which is valid only in that call.
   * Throws if the kernel rejects it; returns false if a concurrent change interrupted a dump.
   */
  public boolean query(NetlinkRequest request, Consumer<ByteBuffer> onResponse) throws IOException {
    return query(request, Integer.MAX_VALUE, onResponse);
  }

  /** Stops after about {@code maxMessages} responses, which leaves the socket unusable. */
  boolean query(NetlinkRequest request, int maxMessages, Consumer<ByteBuffer> onResponse)
      throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      send(arena.allocateFrom(ValueLayout.JAVA_BYTE, request.bytes()));
    }
    return read(maxMessages, (_, body) -> onResponse.accept(body));
  }

  /** Passes on the type and body of each queued message; false if a dump was interrupted. */
  boolean read(int maxMessages, BiConsumer<Integer, ByteBuffer> onMessage) throws IOException {
    boolean consistent = true;
    NetlinkException error = null;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(RECEIVE_BUFFER_BYTES);
      ByteBuffer datagram = buffer.asByteBuffer().order(ByteOrder.nativeOrder());
      int count = 0;
      for (long length = receive(buffer);
          length > 0;
          length = count < maxMessages ? receive(buffer) : 0) {
        for (int offset = 0;
            offset < length;
            offset += (datagram.getInt(offset) + NLMSG_ALIGNTO - 1) & ~(NLMSG_ALIGNTO - 1)) {
          int type = datagram.getShort(offset + NLMSG_TYPE_OFFSET);
          int flags = datagram.getShort(offset + NLMSG_FLAGS_OFFSET);
          int headerBytes = NetlinkRequest.NLMSG_HDRLEN;
          ByteBuffer body =
              datagram
                  .slice(offset + headerBytes, datagram.getInt(offset) - headerBytes)
                  .order(datagram.order());
          consistent &= (flags & NLM_F_DUMP_INTR) == 0;
          if (type != NLMSG_ERROR && type != NLMSG_DONE) {
            onMessage.accept(type, body);
            count++;
          } else if (body.getInt(0) < 0 && error == null) {
            int attributesOffset = Integer.BYTES + (type == NLMSG_ERROR ? headerBytes : 0);
            String reason =
                (flags & NLM_F_ACK_TLVS) == 0
                    ? ""
                    : NetlinkAttributes.afterHeader(attributesOffset, body)
                        .get(NLMSGERR_ATTR_MSG)
                        .text();
            error = new NetlinkException(-body.getInt(0), reason);
          }
        }
      }
    }
    if (error != null) {
      throw error;
    }
    return consistent;
  }

  private void send(MemorySegment bytes) throws IOException {
    long sent;
    try {
      sent = (long) SEND.invokeExact(socket, bytes, bytes.byteSize(), 0);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
    if (sent != bytes.byteSize()) {
      throw new IOException(
          "the kernel takes no netlink request of " + bytes.byteSize() + " bytes");
    }
  }

  private long receive(MemorySegment buffer) {
    try {
      return (long) RECV.invokeExact(socket, buffer, buffer.byteSize(), MSG_DONTWAIT);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }

  @Override
  public void close() {
    CLOSER.execute(() -> closeFd(socket));
  }

  public static boolean closeFd(int fd) {
    try {
      return (int) CLOSE.invokeExact(fd) == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }
}
