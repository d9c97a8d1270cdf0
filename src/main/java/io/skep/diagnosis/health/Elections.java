package io.skep.diagnosis.health;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Notices that the managers keep electing leaders, from the terms in the log. Thread-safe. */
public final class Elections {
  /** More than the restart of each of seven managers takes. */
  private static final int MANY = 8;

  private static final Duration PERIOD = Duration.ofMinutes(2);

  /** A leader that has lasted this long has ended the trouble. */
  private static final Duration STABLE = Duration.ofSeconds(20);

  private final Instant since;
  private final Deque<Instant> terms = new ArrayDeque<>();

  /** Counts the terms that begin from this time on, and not those that are read from before it. */
  public Elections(Instant since) {
    this.since = since;
  }

  /** Records that a leader began its term at this time. */
  public synchronized void opened(Instant time) {
    if (!time.isBefore(since)) {
      terms.addLast(time);
      if (terms.size() > MANY) {
        terms.removeFirst();
      }
    }
  }

  /** Says what is wrong and what to do; empty if leaders last. */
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
