package io.skep.daemon.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Releases memory whenever the process becomes idle after some work. An idle JVM allocates so
 * little that it would stay at its peak size for hours, while containers need the memory.
 */
public final class MemoryRelease implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(4);

  /** A larger heap is left to the collector, because a full GC would pause for too long. */
  private static final long MAX_HEAP_BYTES = 192L << 20;

  /** The number of runnable threads per core above which the host counts as overloaded. */
  private static final int MAX_LOAD = 4;

  private final IdleDetector idleDetector = new IdleDetector();
  private final Thread thread =
      Thread.ofPlatform().daemon().name("skep-memory").unstarted(this::run);
  private final long startNanos = System.nanoTime();
  private final AtomicBoolean releaseRequested = new AtomicBoolean();

  private MemoryRelease() {}

  public static MemoryRelease start() {
    MemoryRelease release = new MemoryRelease();
    release.thread.start();
    return release;
  }

  /** Requests a release when the process is next idle, even if it has done little work. */
  public void requestRelease() {
    releaseRequested.set(true);
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(POLL_INTERVAL);
        if (releaseRequested.getAndSet(false) || isHostOverloaded()) {
          idleDetector.recordWork();
        }
        if (idleDetector.sample(Duration.ofNanos(System.nanoTime() - startNanos), cpuTime())) {
          release();
          idleDetector.ignoreCpuUpTo(cpuTime());
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private static void release() {
    Runtime jvm = Runtime.getRuntime();
    if (jvm.totalMemory() - jvm.freeMemory() <= MAX_HEAP_BYTES) {
      System.gc();
      NativeMemory.release();
    }
  }

  /**
   * Whether the host is overloaded. A busy process then gets so little CPU time that it seems idle,
   * and a full GC would pause it for seconds.
   */
  private static boolean isHostOverloaded() {
    try {
      String runnableThreads = Files.readString(Path.of("/proc/loadavg")).split("[ /]", -1)[3];
      return Integer.parseInt(runnableThreads)
          > MAX_LOAD * Runtime.getRuntime().availableProcessors();
    } catch (IOException notLinux) {
      return false;
    }
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
