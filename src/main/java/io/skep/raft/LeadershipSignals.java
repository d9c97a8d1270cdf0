package io.skep.raft;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies listeners of this node's leadership, in order and on a separate thread.
 *
 * <p>{@link #opened} and {@link #lost} are called by the state machine and never block it.
 */
public final class LeadershipSignals implements Leadership, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipSignals.class);

  private final List<LeadershipListener> listeners = new CopyOnWriteArrayList<>();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("skep-leadership").factory());
  private volatile long term;

  /** The term in which this node is the leader; 0 while it is not. */
  private volatile long ledTerm;

  @Override
  public long term() {
    return term;
  }

  @Override
  public boolean isReady() {
    return ledTerm != 0;
  }

  @Override
  public Subscription subscribe(LeadershipListener listener) {
    deliver(
        () -> {
          listeners.add(listener);
          var led = announced;
          if (led != 0) {
            tell(listener, true, led);
          }
        });
    return () -> listeners.remove(listener);
  }

  /** The leader term last reported to listeners, or 0; only used by the notifying thread. */
  private long announced;

  /** Records a term that any member of the group has started, if it is the highest so far. */
  public void seen(long newTerm) {
    if (newTerm > term) {
      term = newTerm;
    }
  }

  /** Marks this node as the leader, once the first entry of its term is committed. */
  public void opened(long openedTerm) {
    seen(openedTerm);
    if (ledTerm == openedTerm) {
      return;
    }
    ledTerm = openedTerm;
    LOG.debug("this manager leads in term {}", openedTerm);
    deliver(
        () -> {
          announced = openedTerm;
          listeners.forEach(listener -> tell(listener, true, openedTerm));
        });
  }

  /** Marks this node as no longer the leader. Has no effect if it was not. */
  public void lost() {
    var led = ledTerm;
    if (led == 0) {
      return;
    }
    ledTerm = 0;
    LOG.debug("term {} ended for this manager", led);
    deliver(
        () -> {
          announced = 0;
          listeners.forEach(listener -> tell(listener, false, led));
        });
  }

  @Override
  public void close() {
    lost();
    thread.shutdown();
  }

  private void deliver(Runnable signal) {
    try {
      thread.execute(signal);
    } catch (RejectedExecutionException closed) {
      LOG.debug("leadership signal dropped: closed", closed);
    }
  }

  private static void tell(LeadershipListener listener, boolean ready, long term) {
    try {
      if (ready) {
        listener.ready(term);
      } else {
        listener.lost(term);
      }
    } catch (RuntimeException e) {
      LOG.error("a leadership listener failed; the others are still notified", e);
    }
  }
}
