package io.skep.raft.ratis;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes one thread, even if the signal comes before the thread starts to wait. Ratis's own class
 * loses such a signal, which leaves a log entry unsent until the next heartbeat.
 */
final class StickySignal extends AwaitForSignal {
  private final Semaphore signals = new Semaphore(0);

  StickySignal(Object name) {
    super(name);
  }

  @Override
  public void await() throws InterruptedException {
    signals.acquire();
    signals.drainPermits();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    boolean signalled = time > 0 && signals.tryAcquire(time, unit);
    signals.drainPermits();
    return signalled;
  }

  @Override
  public void signal() {
    signals.release();
  }
}
