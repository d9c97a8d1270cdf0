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
  public static final int ROUTE = 0;
  public static final int NETFILTER = 12;

  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
  private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;
  private static final ValueLayout POINTER = ValueLayout.ADDRESS;
  private static final MethodHandle SOCKET = function("socket", INT, INT, INT, INT);
  private static final MethodHandle SEND = function("send", LONG, INT, POINTER, LONG, INT);
  private static final MethodHandle RECEIVE = function("recv", LONG, INT, POINTER, LONG, INT);
  private static final MethodHandle OPTION =
      function("setsockopt", INT, INT, INT, INT, POINTER, INT);
  private static final MethodHandle CLOSE = function("close", INT, INT);

  // From sys/socket.h and linux/netlink.h.
  static final int FAMILY = 16;
  private static final int RAW = 3;
  private static final int CLOSE_ON_EXEC = 0x80000;
  private static final int NO_WAIT = 0x40;
  private static final int ERROR = 2;
  private static final int DONE = 3;
  private static final int INTERRUPTED = 0x10;
  private static final int HAS_REASON = 0x200;
  private static final int REASON = 1;
  private static final int OPTIONS = 270;
  private static final int NETLINK_CAP_ACK = 10;
  private static final int NETLINK_EXT_ACK = 11;
  private static final int NETLINK_GET_STRICT_CHK = 12;
  private static final int NLMSG_ALIGNTO = 4;
  private static final int NLMSG_TYPE_OFFSET = 4;
  private static final int NLMSG_FLAGS_OFFSET = 6;

  /** Errors omit the request and carry a message, and dumps honour their filters. */
  private static final int[] PRECISE = {NETLINK_CAP_ACK, NETLINK_EXT_ACK, NETLINK_GET_STRICT_CHK};

  /** How often to try a dump that concurrent changes keep interrupting. */
  private static final int TRIES = 20;

  /** The maximum size of one datagram of a response. */
  private static final int ROOM = 32_768;

  /** Closes in the background, as {@code close} blocks 10 ms or more after a change of rules. */
  private static final Executor CLOSER =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("netlink").factory());

  private final int socket;

  private Netlink(int socket) {
    this.socket = socket;
  }

  /**
   * Opens a socket.
   *
   * @param pid a process in the network namespace; 0 for the namespace of this thread
   * @throws IOException also if the process has ended
   */
  public static Netlink open(long pid, int protocol) throws IOException {
    return pid == 0 ? open(protocol) : ContainerSockets.open(pid, () -> open(protocol));
  }

  private static Netlink open(int protocol) throws IOException {
    int socket;
    try {
      socket = (int) SOCKET.invokeExact(FAMILY, RAW | CLOSE_ON_EXEC, protocol);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
    if (socket < 0) {
      throw new IOException("the kernel refuses a netlink socket of protocol " + protocol);
    }
    Netlink opened = new Netlink(socket);
    if (protocol == ROUTE) {
      Arrays.stream(PRECISE).forEach(opened::turnOn);
    }
    return opened;
  }

  private void turnOn(int option) {
    try (Arena arena = Arena.ofConfined()) {
      var _ =
          (int)
              OPTION.invokeExact(
                  socket, OPTIONS, option, arena.allocateFrom(INT, 1), Integer.BYTES);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }

  int file() {
    return socket;
  }

  /** Sends a request that returns no data; throws if the kernel rejects it. */
  public void change(NetlinkRequest request) throws IOException {
    ask(request, _ -> {});
  }

  /** Sends a delete request, and ignores the error that the object does not exist. */
  public void remove(NetlinkRequest request) throws IOException {
    try {
      change(request);
    } catch (NetlinkException e) {
      if (!e.isAbsent()) {
        throw e;
      }
    }
  }

  /**
   * Sends a query and parses its results. Retries a dump that a concurrent change interrupted.
   *
   * @param reader returns empty to skip an object
   */
  public <T> List<T> list(NetlinkRequest request, Function<ByteBuffer, Optional<T>> reader)
      throws IOException {
    for (int tried = 0; tried < TRIES; tried++) {
      List<T> all = new ArrayList<>();
      if (ask(request, body -> reader.apply(body).ifPresent(all::add))) {
        return all;
      }
    }
    throw new IOException(
        "the network settings of this host change faster than they can be listed");
  }

  /**
   * Sends a request, and calls back with each response body, which is valid only in that call.
   *
   * @return false if a concurrent change interrupted a dump, which may then be inconsistent
   * @throws IOException if the kernel rejects the request
   */
  public boolean ask(NetlinkRequest request, Consumer<ByteBuffer> answers) throws IOException {
    return ask(request, Integer.MAX_VALUE, answers);
  }

  /** Stops after about {@code maxMessages} responses, which leaves the socket unusable. */
  boolean ask(NetlinkRequest request, int most, Consumer<ByteBuffer> answers) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      send(arena.allocateFrom(ValueLayout.JAVA_BYTE, request.bytes()));
    }
    return read(most, (_, body) -> answers.accept(body));
  }

  /** Passes on the type and body of each queued message; false if a dump was interrupted. */
  boolean read(int most, BiConsumer<Integer, ByteBuffer> messages) throws IOException {
    boolean whole = true;
    NetlinkException refusal = null;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment room = arena.allocate(ROOM);
      ByteBuffer part = room.asByteBuffer().order(ByteOrder.nativeOrder());
      int count = 0;
      for (long length = receive(room); length > 0; length = count < most ? receive(room) : 0) {
        for (int at = 0;
            at < length;
            at += (part.getInt(at) + NLMSG_ALIGNTO - 1) & ~(NLMSG_ALIGNTO - 1)) {
          int type = part.getShort(at + NLMSG_TYPE_OFFSET);
          int flags = part.getShort(at + NLMSG_FLAGS_OFFSET);
          int head = NetlinkRequest.HEAD;
          ByteBuffer body = part.slice(at + head, part.getInt(at) - head).order(part.order());
          whole &= (flags & INTERRUPTED) == 0;
          if (type != ERROR && type != DONE) {
            messages.accept(type, body);
            count++;
          } else if (body.getInt(0) < 0 && refusal == null) {
            int before = Integer.BYTES + (type == ERROR ? head : 0);
            String reason =
                (flags & HAS_REASON) == 0
                    ? ""
                    : NetlinkAttributes.behind(before, body).get(REASON).text();
            refusal = new NetlinkException(-body.getInt(0), reason);
          }
        }
      }
    }
    if (refusal != null) {
      throw refusal;
    }
    return whole;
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

  private long receive(MemorySegment room) {
    try {
      return (long) RECEIVE.invokeExact(socket, room, room.byteSize(), NO_WAIT);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }

  @Override
  public void close() {
    CLOSER.execute(() -> closeFile(socket));
  }

  /** Closes a file descriptor, and returns whether that succeeded. */
  public static boolean closeFile(int file) {
    try {
      return (int) CLOSE.invokeExact(file) == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }
}
