package io.skep.agent.image;

import io.skep.agent.engine.EngineException;
import java.io.IOException;
import java.time.Duration;

/** Interrupts work that waits too long for an engine. For one use, by one thread. */
final class Stall implements AutoCloseable {
  private static final long LOOK_MILLIS = 1000;

  private final Thread worker = Thread.currentThread();
  private final Thread watch;
  private volatile long deadline;
  private volatile boolean stalled;

  /** What is watched. */
  interface Work {
    void run() throws IOException;
  }

  Stall(Duration first) {
    deadline = System.nanoTime() + first.toNanos();
    watch = Thread.ofVirtual().name("image-stall").start(this::watch);
  }

  /** Gives the next step this much time. */
  void allow(Duration time) {
    deadline = System.nanoTime() + time.toNanos();
  }

  /** Lets the next step take any time, as it does not wait for the engine. */
  void suspend() {
    allow(Duration.ofDays(365));
  }

  /** Runs the work, and turns the engine's failures into words. */
  void guard(Work work) throws IOException {
    try {
      work.run();
    } catch (IOException | EngineException e) {
      if (stalled) {
        throw new IOException("its engine does not answer", e);
      }
      throw e instanceof IOException same ? same : new IOException(e.getMessage(), e);
    }
  }

  private void watch() {
    try {
      while (System.nanoTime() - deadline < 0) {
        Thread.sleep(LOOK_MILLIS);
      }
      stalled = true;
      worker.interrupt();
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    watch.interrupt();
  }
}
