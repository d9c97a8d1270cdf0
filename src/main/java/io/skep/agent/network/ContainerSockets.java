package io.skep.agent.network;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Opens sockets in the network namespace of a container. Any thread can use them afterwards. */
final class ContainerSockets {
  /** A platform thread, as the kernel knows no other. */
  private static final ExecutorService VISITOR =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("container-sockets").factory());

  private ContainerSockets() {}

  /**
   * Opens a socket beside a process.
   *
   * @param opening must not start or wake other threads: a new one would stay in the namespace
   * @throws IOException also if the process has ended
   */
  static <T extends Closeable> T open(long pid, Callable<T> opening) throws IOException {
    try {
      return VISITOR.submit(() -> visit(pid, opening)).get();
    } catch (ExecutionException e) {
      throw new IOException("no socket beside process " + pid + ": " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("given up while a socket is opened", e);
    }
  }

  private static <T> T visit(long pid, Callable<T> opening) throws Exception {
    enter(pid);
    try {
      return opening.call();
    } finally {
      enter(ProcessHandle.current().pid());
    }
  }

  private static void enter(long pid) throws IOException {
    if (!RuleChanges.enter(pid)) {
      throw new IOException("cannot enter the network namespace of process " + pid);
    }
  }
}
