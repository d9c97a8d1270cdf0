package io.skep.agent.image;

import io.skep.agent.engine.EngineException;
import java.io.IOException;
import java.time.Duration;

/** Interrupts the thread that created it if that waits too long for the engine. Single-use. */
final class Stall implements AutoCloseable {
  private static final long LOOK_MILLIS = 1000;

  private final Thread worker = Thread.currentThread();
  private final Thread watch;
  private volatile long deadline;
  private volatile boolean stalled;

  interface Work {
    void run() throws IOException;
  }

  Stall(Duration first) {
    deadline = System.nanoTime() + first.toNanos();
    watch = Thread.ofVirtual().name("image-stall").start(this::watch);
  }

  /** Sets the deadline to {@code time} from now. */
  void allow(Duration time) {
    deadline = System.nanoTime() + time.toNanos();
  }

  /** Disables the deadline, for a step that does not wait for the engine. */
  void suspend() {
    allow(Duration.ofDays(365));
  }

  /** Runs the work, and reports a timeout or an engine failure as an {@link IOException}. */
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
