package io.skep.journal;

import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the event log on its own thread. Retries if it is unavailable; other failures end it. */
public final class LogSubscription implements EventLog.Subscription {
  private static final Logger LOG = LoggerFactory.getLogger(LogSubscription.class);
  private static final int BATCH_SIZE = 512;
  private static final long RETRY_NANOS = 250_000_000;

  private final EventLog log;
  private final EventListener listener;
  private final Consumer<LogSubscription> onEnded;
  private final Thread thread;
  private long lastIndex;
  private volatile boolean closed;

  /** {@code onEnded} is called when the subscription has ended for any reason. */
  public LogSubscription(
      EventLog log, long afterIndex, EventListener listener, Consumer<LogSubscription> onEnded) {
    this.log = log;
    this.lastIndex = afterIndex;
    this.listener = listener;
    this.onEnded = onEnded;
    this.thread = Thread.ofPlatform().daemon().name("skep-log-follower").unstarted(this::follow);
  }

  public void start() {
    thread.start();
  }

  /** Called when there are new events. */
  public void wake() {
    LockSupport.unpark(thread);
  }

  @Override
  public void close() {
    closed = true;
    onEnded.accept(this);
    wake();
    if (!Thread.currentThread().equals(thread)) {
      joinUninterruptibly();
    }
  }

  private void follow() {
    try {
      while (!closed) {
        var events = readNext();
        if (!events.isEmpty() && tryDeliver(events)) {
          lastIndex = events.getLast().index();
        }
      }
    } catch (RuntimeException e) {
      if (!closed) {
        LOG.error("a log subscription failed after event {} and was ended", lastIndex, e);
      }
    } finally {
      onEnded.accept(this);
    }
  }

  private boolean tryDeliver(List<StoredEvent> events) {
    try {
      listener.onEvents(events);
      return true;
    } catch (JournalUnavailableException e) {
      LOG.debug("the events after {} cannot be handled yet, will retry", lastIndex, e);
      LockSupport.parkNanos(this, RETRY_NANOS);
      return false;
    }
  }

  /** Reads the next events. Waits if there are none, and may then return an empty list. */
  private List<StoredEvent> readNext() {
    try {
      var events = log.read(lastIndex, BATCH_SIZE);
      if (events.isEmpty()) {
        LockSupport.park(this);
      }
      return events;
    } catch (JournalUnavailableException e) {
      LOG.debug("the log cannot be read after event {}, will retry", lastIndex, e);
      LockSupport.parkNanos(this, RETRY_NANOS);
      return List.of();
    }
  }

  private void joinUninterruptibly() {
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
