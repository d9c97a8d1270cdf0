package io.skep.agent.network;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells whether somebody has changed the nftables rules of a network namespace. The kernel counts
 * their changes, so this needs no process and no look at the rules, of which there may be
 * thousands.
 */
final class RuleChanges {
  private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
  private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;
  private static final ValueLayout POINTER = ValueLayout.ADDRESS;
  private static final MethodHandle OPEN = function("open", INT, POINTER, INT);
  private static final MethodHandle ENTER = function("setns", INT, INT, INT);
  private static final MethodHandle SOCKET = function("socket", INT, INT, INT, INT);
  private static final MethodHandle SEND = function("send", LONG, INT, POINTER, LONG, INT);
  private static final MethodHandle RECEIVE = function("recv", LONG, INT, POINTER, LONG, INT);
  private static final MethodHandle CLOSE = function("close", INT, INT);

  // Constants of the kernel's interface.
  private static final int CLOSE_ON_EXEC = 0x80000;
  private static final int NETWORK_NAMESPACE = 0x4000_0000;
  private static final int NETLINK = 16;
  private static final int RAW = 3;
  private static final int NETFILTER = 12;
  private static final int NO_WAIT = 0x40;
  private static final short GET_COUNT = 10 << 8 | 16;
  private static final short COUNT = 10 << 8 | 15;
  private static final short REQUEST = 1;
  private static final short COUNT_ATTRIBUTE = 1;

  /** The size of a message without attributes, in bytes. */
  private static final int HEAD = 20;

  private static final int ROOM = 512;

  private RuleChanges() {}

  /**
   * Returns the number of changes so far in each namespace.
   *
   * @param pids a process in each; 0 for this process's own. Those that have ended are left out
   */
  static Map<Long, Long> counts(Collection<Long> pids) throws InterruptedException {
    Map<Long, Long> counts = new TreeMap<>();
    // Only a thread of its own may enter other namespaces, as it never comes back.
    Thread reader =
        Thread.ofPlatform()
            .name("rule-changes")
            .start(
                () -> {
                  for (long pid : pids.stream().distinct().sorted().toList()) {
                    if (pid == 0 || enter(pid)) {
                      long count = count();
                      if (count >= 0) {
                        counts.put(pid, count);
                      }
                    }
                  }
                });
    reader.join();
    return counts;
  }

  /** Moves this platform thread to the network namespace of a process; false if it has ended. */
  static boolean enter(long pid) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment file = arena.allocateFrom("/proc/" + pid + "/ns/net");
      int opened = (int) OPEN.invokeExact(file, CLOSE_ON_EXEC);
      if (opened < 0) {
        return false;
      }
      int entered = (int) ENTER.invokeExact(opened, NETWORK_NAMESPACE);
      int closed = (int) CLOSE.invokeExact(opened);
      return entered == 0 && closed == 0;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }

  /** The number of changes in the thread's namespace; -1 if the kernel does not say. */
  private static long count() {
    try (Arena arena = Arena.ofConfined()) {
      int socket = (int) SOCKET.invokeExact(NETLINK, RAW | CLOSE_ON_EXEC, NETFILTER);
      if (socket < 0) {
        return -1;
      }
      MemorySegment message = arena.allocate(ROOM);
      ByteBuffer head = message.asByteBuffer().order(ByteOrder.nativeOrder());
      head.putInt(HEAD).putShort(GET_COUNT).putShort(REQUEST);
      long sent = (long) SEND.invokeExact(socket, message, (long) HEAD, 0);
      // The kernel answers before it returns from the call above.
      long length =
          sent < 0 ? -1 : (long) RECEIVE.invokeExact(socket, message, (long) ROOM, NO_WAIT);
      int closed = (int) CLOSE.invokeExact(socket);
      return closed == 0 && length > HEAD ? parse(message.asByteBuffer(), (int) length) : -1;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
  }

  private static long parse(ByteBuffer answer, int length) {
    answer.order(ByteOrder.nativeOrder());
    if (answer.getShort(4) != COUNT) {
      return -1;
    }
    for (int at = HEAD; at + 8 <= length; at += Math.max(4, answer.getShort(at) + 3 & ~3)) {
      if (answer.getShort(at + 2) == COUNT_ATTRIBUTE) {
        return Integer.toUnsignedLong(answer.order(ByteOrder.BIG_ENDIAN).getInt(at + 4));
      }
    }
    return -1;
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(
      String name, MemoryLayout result, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
  }
}
