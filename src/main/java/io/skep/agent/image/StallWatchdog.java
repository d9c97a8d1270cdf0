package io.skep.agent.image;

import io.skep.agent.engine.EngineException;
import java.io.IOException;
import java.time.Duration;

/** Interrupts the thread that created it if that waits too long for the engine. Single-use. */
final class StallWatchdog implements AutoCloseable {
  private static final long POLL_INTERVAL_MILLIS = 1000;

  private final Thread worker = Thread.currentThread();
  private final Thread watchdogThread;
  private volatile long deadlineNanos;
  private volatile boolean stalled;

  interface Work {
    void run() throws IOException;
  }

  StallWatchdog(Duration initialTimeout) {
    deadlineNanos = System.nanoTime() + initialTimeout.toNanos();
    watchdogThread = Thread.ofVirtual().name("image-stall").start(this::watch);
  }

  void resetTimeout(Duration timeout) {
    deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  /** Disables the deadline, for a step that does not wait for the engine. */
  void suspend() {
    resetTimeout(Duration.ofDays(365));
  }

  /** Runs the work, and reports a timeout or an engine failure as an {@link IOException}. */
  void guard(Work work) throws IOException {
    try {
      work.run();
    } catch (IOException | EngineException e) {
      if (stalled) {
        throw new IOException("its engine does not answer", e);
      }
      throw e instanceof IOException io ? io : new IOException(e.getMessage(), e);
    }
  }

  private void watch() {
    try {
      while (System.nanoTime() - deadlineNanos < 0) {
        Thread.sleep(POLL_INTERVAL_MILLIS);
      }
      stalled = true;
      worker.interrupt();
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    watchdogThread.interrupt();
  }
}
