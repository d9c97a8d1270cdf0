package io.skep.agent.session;

import io.skep.protocol.Frame;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Randomized exponential backoff, so that agents that lost the same manager do not all reconnect
 * together. Before the first failure a delay may be zero. Delays also grow with the pace, the
 * factor by which a large swarm slows its heartbeats.
 */
final class JitteredBackoff {
  private static final int MAX_DOUBLINGS = 16;

  /** The window over which agents spread their reconnects, per unit of the pace factor. */
  private static final Duration SPREAD = Duration.ofSeconds(2);

  /** In a small swarm, this many retries have short delays, to recover from brief outages. */
  private static final int FAST_ATTEMPTS = 25;

  private static final Duration MAX_FAST_DELAY = Duration.ofSeconds(1);

  private final Duration initialDelay;
  private final Duration maxDelay;
  private final RandomGenerator random;
  private int failures;

  /** Whether the last session ran at the normal pace (factor 1), as those of small swarms do. */
  private boolean isSmallSwarm;

  JitteredBackoff(Duration initialDelay, Duration maxDelay, RandomGenerator random) {
    this.initialDelay = initialDelay;
    this.maxDelay = maxDelay;
    this.random = random;
  }

  /** The delay after losing the leader, which all agents notice at the same time. */
  Duration afterLeaderLoss(Frame.Pace pace) {
    isSmallSwarm = pace.equals(Frame.Pace.NORMAL);
    long spread = pace.scale(SPREAD).minus(SPREAD).toMillis();
    return next(Frame.Pace.NORMAL).plusMillis(random.nextLong(spread + 1));
  }

  /**
   * The delay between two attempts. Its cap grows much more slowly than the pace, so that the
   * leader does not declare a waiting agent dead.
   */
  Duration next(Frame.Pace pace) {
    long delay =
        pace.scale(initialDelay).multipliedBy(1L << Math.min(failures, MAX_DOUBLINGS)).toMillis();
    long limit = maxDelay.toMillis() + pace.scale(SPREAD).minus(SPREAD).dividedBy(4).toMillis();
    if (isSmallSwarm && failures < FAST_ATTEMPTS) {
      limit = Math.min(limit, Math.max(initialDelay.toMillis(), MAX_FAST_DELAY.toMillis()));
    }
    long bound = Math.max(1, Math.min(delay, limit));
    long min = failures == 0 ? 0 : bound / 2;
    return Duration.ofMillis(min + random.nextLong(bound - min + 1));
  }

  /** The delay before opening standby sessions with other managers, which is not urgent. */
  Duration beforeStandby(Frame.Pace pace, boolean isRetry) {
    Duration spread = pace.scale(SPREAD);
    Duration delay = Duration.ofMillis(random.nextLong(spread.toMillis()));
    return isRetry ? delay.plus(spread).multipliedBy(2) : delay;
  }

  void recordFailure() {
    failures++;
  }

  void reset() {
    failures = 0;
  }
}
