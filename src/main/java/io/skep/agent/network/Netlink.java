package io.skep.agent.network;

import static io.skep.model.CLibrary.function;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * A socket to the kernel's network stack. It serves the requests that are too frequent for a
 * process each. The kernel answers before a call returns, so nothing here waits. Not thread-safe.
 */
final class Netlink implements Closeable {
  /** The protocol of devices and addresses. */
  static final int ROUTE = 0;

  /** The protocol of nftables and of connection tracking. */
  static final int NETFILTER = 12;

  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
  private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;
  private static final ValueLayout POINTER = ValueLayout.ADDRESS;
  private static final MethodHandle SOCKET = function("socket", INT, INT, INT, INT);
  private static final MethodHandle SEND = function("send", LONG, INT, POINTER, LONG, INT);
  private static final MethodHandle RECEIVE = function("recv", LONG, INT, POINTER, LONG, INT);
  private static final MethodHandle CLOSE = function("close", INT, INT);

  // Constants of the kernel's interface.
  private static final int FAMILY = 16;
  private static final int RAW = 3;
  private static final int CLOSE_ON_EXEC = 0x80000;
  private static final int NO_WAIT = 0x40;
  private static final int ERROR = 2;
  private static final int DONE = 3;
  private static final int INTERRUPTED = 0x10;

  /** The largest part of an answer, in bytes. */
  private static final int ROOM = 32_768;

  /** After a change of rules, the kernel lets {@code close} wait for 10 ms or more. */
  private static final Executor CLOSER =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("netlink").factory());

  private final int socket;

  private Netlink(int socket) {
    this.socket = socket;
  }

  /**
   * Opens a socket.
   *
   * @param pid a process in the network namespace; 0 for that of this thread
   * @throws IOException also if the process has ended
   */
  static Netlink open(long pid, int protocol) throws IOException {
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
    return new Netlink(socket);
  }

  /**
   * Sends requests, and passes on the body of each answer, which is valid during that call only.
   *
   * @return false if the answers are a list that changed while the kernel wrote it
   * @throws IOException if the kernel refuses a request
   */
  boolean ask(NetlinkRequest request, Consumer<ByteBuffer> answers) throws IOException {
    boolean whole = true;
    int error = 0;
    try (Arena arena = Arena.ofConfined()) {
      send(arena.allocateFrom(ValueLayout.JAVA_BYTE, request.bytes()));
      MemorySegment room = arena.allocate(ROOM);
      ByteBuffer part = room.asByteBuffer().order(ByteOrder.nativeOrder());
      for (long length = receive(room); length > 0; length = receive(room)) {
        for (int at = 0; at < length; at += (part.getInt(at) + 3) & ~3) {
          int type = part.getShort(at + 4);
          int head = NetlinkRequest.HEAD;
          whole &= (part.getShort(at + 6) & INTERRUPTED) == 0;
          if (type == ERROR || type == DONE) {
            error = Math.min(error, part.getInt(at + head));
          } else {
            answers.accept(part.slice(at + head, part.getInt(at) - head).order(part.order()));
          }
        }
      }
    }
    if (error < 0) {
      throw new IOException("the kernel refuses a netlink request with error " + -error);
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

  /** Closes a file descriptor, and returns whether that worked. */
  static boolean closeFile(int file) {
    try {
      return (int) CLOSE.invokeExact(file) == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }
}
