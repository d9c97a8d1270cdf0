package io.skep.transport;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a node asks for its certificate policy. While managers announce changes, it asks
 * only after one, and rarely otherwise. Not thread-safe.
 */
final class PolicyRequests {
  /** In every so many rounds the node asks anyway, as the manager that answered may have lagged. */
  private static final int ROUNDS = 60;

  private @Nullable String announced;
  private @Nullable String answered;
  private int skipped;

  /** The mark that a request which is sent now will answer; null if nobody announces any. */
  @Nullable String announced() {
    return announced;
  }

  /** Takes a mark, and returns whether it is news. */
  boolean announce(@Nullable String mark) {
    boolean news = mark != null && !mark.equals(announced) && !mark.equals(answered);
    announced = mark;
    return news;
  }

  /** A manager has answered a request that was sent under this mark. */
  void answered(@Nullable String mark) {
    answered = mark;
    skipped = 0;
  }

  /** The answer could not be used yet. */
  void askAgain() {
    answered = null;
  }

  /** Counts a round, and returns whether the node should ask in it. */
  boolean isDue() {
    return announced == null || !announced.equals(answered) || ++skipped >= ROUNDS;
  }
}
