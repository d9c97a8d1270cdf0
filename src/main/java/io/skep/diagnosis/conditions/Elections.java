package io.skep.diagnosis.conditions;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Detects frequent leader elections, from the Raft terms in the log. Thread-safe. */
public final class Elections {
  /** More elections than restarting each of seven managers causes. */
  private static final int ELECTION_THRESHOLD = 8;

  private static final Duration WINDOW = Duration.ofMinutes(2);

  /** A leader that has lasted this long clears the problem. */
  private static final Duration STABLE_AFTER = Duration.ofSeconds(20);

  private final Instant since;
  private final Deque<Instant> termStarts = new ArrayDeque<>();

  /** Counts only terms that begin at or after this time, not older ones read from the log. */
  public Elections(Instant since) {
    this.since = since;
  }

  public synchronized void recordTermStart(Instant time) {
    if (!time.isBefore(since)) {
      termStarts.addLast(time);
      if (termStarts.size() > ELECTION_THRESHOLD) {
        termStarts.removeFirst();
      }
    }
  }

  /** Returns the problem and its remedy; empty if leadership is stable. */
  public synchronized Optional<String> problem(Instant now) {
    if (termStarts.size() < ELECTION_THRESHOLD
        || termStarts.getFirst().isBefore(now.minus(WINDOW))
        || termStarts.getLast().isBefore(now.minus(STABLE_AFTER))) {
      return Optional.empty();
    }
    return Optional.of(
        "The managers keep electing a leader, "
            + ELECTION_THRESHOLD
            + " times since "
            + termStarts.getFirst()
            + ": check their load, their disks and the network between them, and see their logs.");
  }
}
