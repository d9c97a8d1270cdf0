package io.skep.agent.session;

import io.skep.protocol.Frame;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Randomized exponential backoff, so that agents that lost the same manager do not all reconnect
 * together. Before the first failure a delay may be zero. Delays also grow with the pace, the
 * factor by which a large swarm slows its heartbeats.
 */
final class Jitter {
  private static final int ENOUGH = 16;

  /** The window over which agents spread their reconnects, per unit of the pace factor. */
  private static final Duration SPREAD = Duration.ofSeconds(2);

  /** In a small swarm, this many retries have short delays, to recover from brief outages. */
  private static final int EAGER_ATTEMPTS = 25;

  private static final Duration EAGER = Duration.ofSeconds(1);

  private final Duration first;
  private final Duration most;
  private final RandomGenerator random;
  private int failures;

  /** Whether the last session ran at the normal pace, as those of small swarms do. */
  private boolean isSmall;

  Jitter(Duration first, Duration most, RandomGenerator random) {
    this.first = first;
    this.most = most;
    this.random = random;
  }

  /** The delay after losing the leader, which all agents notice at the same time. */
  Duration afterSession(Frame.Pace pace) {
    isSmall = pace.equals(Frame.Pace.NORMAL);
    long spread = pace.times(SPREAD).minus(SPREAD).toMillis();
    return next(Frame.Pace.NORMAL).plusMillis(random.nextLong(spread + 1));
  }

  /**
   * The delay between two attempts. Its cap grows much more slowly than the pace, so that the
   * leader does not declare a waiting agent dead.
   */
  Duration next(Frame.Pace pace) {
    long pause = pace.times(first).multipliedBy(1L << Math.min(failures, ENOUGH)).toMillis();
    long limit = most.toMillis() + pace.times(SPREAD).minus(SPREAD).dividedBy(4).toMillis();
    if (isSmall && failures < EAGER_ATTEMPTS) {
      limit = Math.min(limit, Math.max(first.toMillis(), EAGER.toMillis()));
    }
    long bound = Math.max(1, Math.min(pause, limit));
    long least = failures == 0 ? 0 : bound / 2;
    return Duration.ofMillis(least + random.nextLong(bound - least + 1));
  }

  /** The delay before opening standby sessions with other managers, which is not urgent. */
  Duration beforeStandingBy(Frame.Pace pace, boolean again) {
    Duration spread = pace.times(SPREAD);
    Duration pause = Duration.ofMillis(random.nextLong(spread.toMillis()));
    return again ? pause.plus(spread).multipliedBy(2) : pause;
  }

  void failed() {
    failures++;
  }

  void reset() {
    failures = 0;
  }
}
