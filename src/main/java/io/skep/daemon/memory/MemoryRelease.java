package io.skep.daemon.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Shrinks the process whenever it has come to rest after some work. An idle JVM allocates so little
 * that it would keep its largest size for hours, while containers need the memory.
 */
public final class MemoryRelease implements AutoCloseable {
  private static final Duration LOOK = Duration.ofSeconds(4);

  /**
   * A larger heap is left to the collector, as a full collection would stop the process too long.
   */
  private static final long LARGEST_HEAP = 192L << 20;

  /** The runnable threads for each core above which the host counts as overloaded. */
  private static final int MAX_LOAD = 4;

  private final QuietMoments moments = new QuietMoments();
  private final Thread thread =
      Thread.ofPlatform().daemon().name("skep-memory").unstarted(this::run);
  private final long began = System.nanoTime();
  private final AtomicBoolean expected = new AtomicBoolean();

  private MemoryRelease() {}

  /** Starts to watch this process. */
  public static MemoryRelease begin() {
    MemoryRelease release = new MemoryRelease();
    release.thread.start();
    return release;
  }

  /** Releases memory at the next rest, however little work has come before it. */
  public void soon() {
    expected.set(true);
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(LOOK);
        if (expected.getAndSet(false) || isHostOverloaded()) {
          moments.expect();
        }
        if (moments.look(Duration.ofNanos(System.nanoTime() - began), cpu())) {
          release();
          moments.discount(cpu());
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private static void release() {
    Runtime jvm = Runtime.getRuntime();
    if (jvm.totalMemory() - jvm.freeMemory() <= LARGEST_HEAP) {
      System.gc();
      NativeMemory.release();
    }
  }

  /**
   * On an overloaded host, a busy process gets so little CPU time that it seems to rest, and a full
   * collection would stop it for seconds.
   */
  private static boolean isHostOverloaded() {
    try {
      String runnable = Files.readString(Path.of("/proc/loadavg")).split("[ /]", -1)[3];
      return Integer.parseInt(runnable) > MAX_LOAD * Runtime.getRuntime().availableProcessors();
    } catch (IOException notLinux) {
      return false;
    }
  }

  private static Duration cpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
