package io.skep.diagnosis.health;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Detects frequent leader elections, from the Raft terms in the log. Thread-safe. */
public final class Elections {
  /** More elections than restarting each of seven managers causes. */
  private static final int MANY = 8;

  private static final Duration PERIOD = Duration.ofMinutes(2);

  /** A leader that has lasted this long clears the problem. */
  private static final Duration STABLE = Duration.ofSeconds(20);

  private final Instant since;
  private final Deque<Instant> terms = new ArrayDeque<>();

  /** Counts only terms that begin at or after this time, not older ones read from the log. */
  public Elections(Instant since) {
    this.since = since;
  }

  public synchronized void opened(Instant time) {
    if (!time.isBefore(since)) {
      terms.addLast(time);
      if (terms.size() > MANY) {
        terms.removeFirst();
      }
    }
  }

  /** Returns the problem and its remedy; empty if leadership is stable. */
  public synchronized Optional<String> trouble(Instant now) {
    if (terms.size() < MANY
        || terms.getFirst().isBefore(now.minus(PERIOD))
        || terms.getLast().isBefore(now.minus(STABLE))) {
      return Optional.empty();
    }
    return Optional.of(
        "The managers keep electing a leader, "
            + MANY
            + " times since "
            + terms.getFirst()
            + ": check their load, their disks and the network between them, and see their logs.");
  }
}
