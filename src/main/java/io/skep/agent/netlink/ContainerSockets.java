package io.skep.agent.netlink;

import static io.skep.model.CLibrary.function;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Opens sockets in a container's network namespace, through libc. Any thread can use them. */
public final class ContainerSockets {
  private static final ValueLayout INT = ValueLayout.JAVA_INT;
  private static final MethodHandle OPEN = function("open", INT, ValueLayout.ADDRESS, INT);
  private static final MethodHandle SETNS = function("setns", INT, INT, INT);

  // From fcntl.h and linux/sched.h.
  private static final int O_CLOEXEC = 0x80000;
  private static final int CLONE_NEWNET = 0x4000_0000;

  /** A platform thread, because setns applies to a kernel thread. */
  private static final ExecutorService NAMESPACE_THREAD =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("container-sockets").factory());

  private ContainerSockets() {}

  /**
   * Opens a socket, or a file in {@code /proc/sys/net}, in the network namespace of a live process.
   * The opener must not start or wake other threads: a new one would stay in the namespace.
   */
  public static <T> T open(long pid, Callable<T> opener) throws IOException {
    try {
      return NAMESPACE_THREAD.submit(() -> callInNamespace(pid, opener)).get();
    } catch (ExecutionException e) {
      throw new IOException(
          "cannot open a socket in the network namespace of process " + pid + ": " + e.getCause(),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while a socket is opened", e);
    }
  }

  private static <T> T callInNamespace(long pid, Callable<T> opener) throws Exception {
    enter(pid);
    try {
      return opener.call();
    } finally {
      enter(ProcessHandle.current().pid());
    }
  }

  private static void enter(long pid) throws IOException {
    boolean entered;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment path = arena.allocateFrom("/proc/" + pid + "/ns/net");
      int fd = (int) OPEN.invokeExact(path, O_CLOEXEC);
      entered = fd >= 0 && (int) SETNS.invokeExact(fd, CLONE_NEWNET) == 0;
      if (fd >= 0) {
        Netlink.closeFd(fd);
      }
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the kernel", e);
    }
    if (!entered) {
      throw new IOException("cannot enter the network namespace of process " + pid);
    }
  }
}
