package io.skep.journal.cassandra;

import io.skep.journal.JournalUnavailableException;
import io.skep.journal.JournalUnavailableException.Reason;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks and logs a Cassandra outage. Writes are held (queued) for a time, and refused if the
 * outage lasts longer. Updated by one thread, read by any.
 */
final class Outage {
  private static final Logger LOG = LoggerFactory.getLogger(Outage.class);

  /** The minimum hold time before the first connection, because creating the tables is slow. */
  private static final long MIN_INITIAL_HOLD_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final long holdNanos;
  private boolean everReached;
  private long failingSinceNanos;
  private long lastFailureNanos = System.nanoTime();
  private boolean failing;
  private volatile @Nullable JournalUnavailableException refusal;

  Outage(Duration holdTimeout) {
    this.holdNanos = holdTimeout.toNanos();
  }

  /** Why writes are refused; null if they are accepted. */
  @Nullable JournalUnavailableException refusal() {
    return refusal;
  }

  /** Records a failed operation. Returns the new exception to refuse writes with; null if none. */
  @Nullable JournalUnavailableException recordFailure(String description, RuntimeException cause) {
    boolean wrongKeyspace = cause instanceof AnotherSwarmException;
    // Waiting does not help with a wrong keyspace or lost events.
    boolean permanent = wrongKeyspace || cause instanceof EventsLostException;
    if (!failing) {
      failing = true;
      failingSinceNanos = System.nanoTime();
      if (!permanent) {
        logStart(description, cause);
      }
    }
    if (!permanent) {
      lastFailureNanos = System.nanoTime();
    }
    var message = "the journal takes no writes: " + description + ": " + cause.getMessage();
    var previousRefusal = refusal;
    // Refuses once per distinct permanent error; for other errors, once the hold time is over.
    if (permanent
        ? previousRefusal != null && message.equals(previousRefusal.getMessage())
        : previousRefusal != null || System.nanoTime() - failingSinceNanos < currentHoldNanos()) {
      return null;
    }
    var refused =
        new JournalUnavailableException(
            wrongKeyspace ? Reason.ANOTHER_SWARM : Reason.DATABASE, message);
    refusal = refused;
    LOG.error("writes are refused: {}", refused.getMessage());
    return refused;
  }

  private void logStart(String description, RuntimeException cause) {
    if (everReached) {
      LOG.warn("{} does not respond, writes are held: {}", description, cause.toString());
    } else {
      LOG.info("waiting for {}: {}", description, cause.getMessage());
    }
  }

  /** The time since Cassandra last failed to respond, or since this manager started. */
  Duration timeSinceLastFailure() {
    return Duration.ofNanos(System.nanoTime() - lastFailureNanos);
  }

  private long currentHoldNanos() {
    return everReached ? holdNanos : Math.max(holdNanos, MIN_INITIAL_HOLD_NANOS);
  }

  /** Records a successful operation; returns whether writes were refused until now. */
  boolean recordSuccess() {
    failing = false;
    everReached = true;
    var previous = refusal;
    if (previous == null || previous.reason() == Reason.CLOSED) {
      return false;
    }
    refusal = null;
    return true;
  }

  /** Refuses all further writes, because the journal is closed. */
  void close(JournalUnavailableException cause) {
    refusal = cause;
  }
}
