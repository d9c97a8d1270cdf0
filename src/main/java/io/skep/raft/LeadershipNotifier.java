package io.skep.raft;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies listeners of this node's leadership, in order and on a separate thread, so that the Raft
 * state machine never blocks in {@link #becomeLeader} or {@link #loseLeadership}.
 */
public final class LeadershipNotifier implements Leadership, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipNotifier.class);

  private final List<LeadershipListener> listeners = new CopyOnWriteArrayList<>();
  private final ExecutorService executor =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("skep-leadership").factory());
  private volatile long term; // the highest Raft term seen

  /** The term in which this node is the leader; 0 while it is not. */
  private volatile long leaderTerm;

  @Override
  public long term() {
    return term;
  }

  @Override
  public boolean isReady() {
    return leaderTerm != 0;
  }

  @Override
  public Subscription subscribe(LeadershipListener listener) {
    deliver(
        () -> {
          listeners.add(listener);
          var activeTerm = announcedTerm;
          if (activeTerm != 0) {
            notifyListener(listener, true, activeTerm);
          }
        });
    return () -> listeners.remove(listener);
  }

  /** The leader term last reported to listeners, or 0; only used by the notifying thread. */
  private long announcedTerm;

  /** Records a term that any member of the group has started, if it is the highest so far. */
  public void observeTerm(long newTerm) {
    if (newTerm > term) {
      term = newTerm;
    }
  }

  /** Marks this node as the leader, once the first entry of its term is committed. */
  public void becomeLeader(long newTerm) {
    observeTerm(newTerm);
    if (leaderTerm == newTerm) {
      return;
    }
    leaderTerm = newTerm;
    LOG.debug("this manager leads in term {}", newTerm);
    deliver(
        () -> {
          announcedTerm = newTerm;
          listeners.forEach(listener -> notifyListener(listener, true, newTerm));
        });
  }

  public void loseLeadership() {
    var activeTerm = leaderTerm;
    if (activeTerm == 0) {
      return;
    }
    leaderTerm = 0;
    LOG.debug("term {} ended for this manager", activeTerm);
    deliver(
        () -> {
          announcedTerm = 0;
          listeners.forEach(listener -> notifyListener(listener, false, activeTerm));
        });
  }

  @Override
  public void close() {
    loseLeadership();
    executor.shutdown();
  }

  private void deliver(Runnable notification) {
    try {
      executor.execute(notification);
    } catch (RejectedExecutionException closed) {
      LOG.debug("leadership signal dropped: closed", closed);
    }
  }

  private static void notifyListener(LeadershipListener listener, boolean ready, long term) {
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
