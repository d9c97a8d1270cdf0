package io.skep.agent.session;

import io.skep.protocol.Frame;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Randomized pauses, so that agents that lost the same manager do not all call the next one at
 * once. The upper bound doubles with each failure. Before the first failure a pause may be zero.
 */
final class Jitter {
  private static final int ENOUGH = 16;

  /** For each step of the pace: the time over which agents spread their calls to a new leader. */
  private static final Duration SPREAD = Duration.ofSeconds(2);

  /**
   * For so many attempts, agents of a small swarm pause at most {@link #EAGER}, to be back soon
   * after a short outage.
   */
  private static final int EAGER_ATTEMPTS = 25;

  private static final Duration EAGER = Duration.ofSeconds(1);

  private final Duration first;
  private final Duration most;
  private final RandomGenerator random;
  private int failures;

  /** Whether the last session was with a swarm at the normal pace. */
  private boolean isSmall;

  Jitter(Duration first, Duration most, RandomGenerator random) {
    this.first = first;
    this.most = most;
    this.random = random;
  }

  /** The pause after the loss of the leader, which all agents notice at once. */
  Duration afterSession(Frame.Pace pace) {
    isSmall = pace.equals(Frame.Pace.NORMAL);
    long spread = pace.times(SPREAD).minus(SPREAD).toMillis();
    return next(Frame.Pace.NORMAL).plusMillis(random.nextLong(spread + 1));
  }

  /**
   * The pause between two attempts. Its limit grows much less than the pace, so that the leader
   * does not take an agent that waits for dead.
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

  /** The pause before calls that are in no hurry, which all agents may want to make at once. */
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
