package io.skep.journal.cassandra;

import io.skep.journal.JournalUnavailableException;
import io.skep.journal.JournalUnavailableException.Reason;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks and logs a Cassandra outage, and decides when writes are refused instead of held back.
 * Updated by one thread, read by any.
 */
final class Outage {
  private static final Logger LOG = LoggerFactory.getLogger(Outage.class);

  /** The minimum hold time before the first connection, because creating the tables is slow. */
  private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final long holdNanos;
  private boolean reached;
  private long since;
  private long lastSilence = System.nanoTime();
  private boolean failing;
  private volatile @Nullable JournalUnavailableException refusal;

  Outage(Duration hold) {
    this.holdNanos = hold.toNanos();
  }

  /** Why writes are refused; null if they are accepted. */
  @Nullable JournalUnavailableException refusal() {
    return refusal;
  }

  /**
   * Records a failed step of the journal's thread.
   *
   * @return the exception to refuse writes with from now on; null if nothing changes
   */
  @Nullable JournalUnavailableException failed(String place, RuntimeException why) {
    boolean foreign = why instanceof AnotherSwarmException;
    // Waiting does not help with a wrong keyspace or lost events.
    boolean lasts = foreign || why instanceof EventsLostException;
    if (!failing) {
      failing = true;
      since = System.nanoTime();
      if (!lasts) {
        announce(place, why);
      }
    }
    if (!lasts) {
      lastSilence = System.nanoTime();
    }
    var words = "the journal takes no writes: " + place + ": " + why.getMessage();
    var before = refusal;
    if (lasts
        ? before != null && words.equals(before.getMessage())
        : before != null || System.nanoTime() - since < hold()) {
      return null;
    }
    var refused =
        new JournalUnavailableException(foreign ? Reason.ANOTHER_SWARM : Reason.DATABASE, words);
    refusal = refused;
    LOG.error("writes are refused: {}", refused.getMessage());
    return refused;
  }

  private void announce(String place, RuntimeException why) {
    if (reached) {
      LOG.warn("{} does not respond, writes are held: {}", place, why.toString());
    } else {
      LOG.info("waiting for {}: {}", place, why.getMessage());
    }
  }

  /** The time since Cassandra last failed to respond, or since this manager started. */
  Duration sinceSilence() {
    return Duration.ofNanos(System.nanoTime() - lastSilence);
  }

  private long hold() {
    return reached ? holdNanos : Math.max(holdNanos, CONNECT_NANOS);
  }

  /** Records a successful step; returns whether writes were refused until now. */
  boolean isOver() {
    failing = false;
    reached = true;
    var was = refusal;
    if (was == null || was.reason() == Reason.CLOSED) {
      return false;
    }
    refusal = null;
    return true;
  }

  /** Refuses all further writes, because the journal is closed. */
  void end(JournalUnavailableException why) {
    refusal = why;
  }
}
