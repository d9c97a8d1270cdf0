package io.skep.agent.network;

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
 * A network namespace that this process alone uses, as each container has one. What arrives in it
 * meets no firewall rule of the host, and reaches nothing but the sockets that were opened here. It
 * ends with this process, if not before.
 */
final class ProbeNamespace implements AutoCloseable {
  /** From {@code linux/sched.h}. */
  private static final int CLONE_NEWNET = 0x40000000;

  // The kernel keeps the namespace of each thread; sockets belong to that of the opening one.
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("network-probes").factory());
  private final long pid;

  /** Makes an empty namespace; throws if this process may not do that. */
  ProbeNamespace() throws IOException {
    try {
      pid = inside(ProbeNamespace::enter);
    } catch (IOException e) {
      thread.shutdown();
      throw e;
    }
  }

  /** Opens what is used inside. */
  interface Opening<T> {
    T open() throws IOException;
  }

  /** Opened sockets with their namespace. */
  record Opened<T>(ProbeNamespace namespace, T sockets) {}

  /** Makes a namespace and opens sockets in it. */
  static <T> Opened<T> open(Opening<T> opening) throws IOException {
    ProbeNamespace namespace = new ProbeNamespace();
    try {
      return new Opened<>(namespace, namespace.inside(opening));
    } catch (IOException e) {
      namespace.close();
      throw e;
    }
  }

  /** Opens sockets in it, which any thread may use afterwards. */
  <T> T inside(Opening<T> opening) throws IOException {
    try {
      return thread.submit(opening::open).get();
    } catch (ExecutionException e) {
      throw new IOException("no network namespace for probes: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("given up while probes are prepared");
    }
  }

  /** Moves the current thread into a new network namespace, and returns its id. */
  private static long enter() throws IOException {
    int failed;
    try {
      failed = unshare();
    } catch (Throwable e) {
      throw new IOException(e);
    }
    if (failed != 0) {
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

  /** A thread in it, as long as it is open. The kernel takes that like a process. */
  long pid() {
    return pid;
  }

  Netlink netlink() throws IOException {
    return inside(() -> Netlink.open(0, Netlink.ROUTE));
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
