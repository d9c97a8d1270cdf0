package io.skep.agent.network.probe;

import io.skep.agent.netlink.Netlink;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A private network namespace, which ends with this process, for packets that test the network. In
 * it they bypass the host's firewall rules, and reach only the sockets opened here.
 */
final class ProbeNamespace implements AutoCloseable {
  private static final int CLONE_NEWNET = 0x40000000;

  // Namespaces are per thread, and a socket stays in the namespace of the thread that opened it.
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("network-probes").factory());
  private final long pid;

  /** Creates an empty namespace; throws if this process is not allowed to. */
  ProbeNamespace() throws IOException {
    try {
      pid = openInside(ProbeNamespace::enter);
    } catch (IOException e) {
      thread.shutdown();
      throw e;
    }
  }

  interface Opener<T> {
    T open() throws IOException;
  }

  record Opened<T>(ProbeNamespace namespace, T sockets) {}

  static <T> Opened<T> open(Opener<T> opener) throws IOException {
    ProbeNamespace namespace = new ProbeNamespace();
    try {
      return new Opened<>(namespace, namespace.openInside(opener));
    } catch (IOException e) {
      namespace.close();
      throw e;
    }
  }

  /** Opens sockets in the namespace. Any thread may use them afterwards. */
  <T> T openInside(Opener<T> opener) throws IOException {
    try {
      return thread.submit(opener::open).get();
    } catch (ExecutionException e) {
      throw new IOException("no network namespace for probes: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while probes are prepared");
    }
  }

  /** Moves the current thread into a new network namespace, and returns the thread's ID. */
  private static long enter() throws IOException {
    int result;
    try {
      result = unshare();
    } catch (Throwable e) {
      throw new IOException(e);
    }
    if (result != 0) {
      throw new IOException("the kernel refused it");
    }
    return Long.parseLong(
        Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName().toString());
  }

  @SuppressWarnings("restricted")
  private static int unshare() throws Throwable {
    Linker linker = Linker.nativeLinker();
    return (int)
        linker
            .downcallHandle(
                linker.defaultLookup().findOrThrow("unshare"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT))
            .invokeExact(CLONE_NEWNET);
  }

  /** The ID of the namespace's thread, which the kernel accepts like a PID; valid until closed. */
  long pid() {
    return pid;
  }

  Netlink netlink() throws IOException {
    return openInside(() -> Netlink.open(0, Netlink.NETLINK_ROUTE));
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
