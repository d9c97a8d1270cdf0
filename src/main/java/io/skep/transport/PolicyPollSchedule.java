package io.skep.transport;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a node polls its certificate policy. While a manager announces the policy's
 * fingerprint, the node polls after each change and rarely otherwise. Not thread-safe.
 */
final class PolicyPollSchedule {
  /** The node polls anyway after this many ticks, because the last response may have been stale. */
  private static final int MAX_SKIPPED_TICKS = 60;

  private @Nullable String announced;
  private @Nullable String fetched;
  private int skippedTicks;

  /** The latest announced fingerprint; null if no manager announces any. */
  @Nullable String announced() {
    return announced;
  }

  /** Records an announced fingerprint, and returns whether it is new. */
  boolean announce(@Nullable String fingerprint) {
    boolean isNew =
        fingerprint != null && !fingerprint.equals(announced) && !fingerprint.equals(fetched);
    announced = fingerprint;
    return isNew;
  }

  /** Records the response to a request that was sent while this fingerprint was the latest. */
  void recordFetched(@Nullable String fingerprint) {
    fetched = fingerprint;
    skippedTicks = 0;
  }

  /** Forces another request, because the last response could not be applied yet. */
  void invalidate() {
    fetched = null;
  }

  /** Counts a timer tick, and returns whether the node should poll now. */
  boolean tickAndCheckDue() {
    return announced == null || !announced.equals(fetched) || ++skippedTicks >= MAX_SKIPPED_TICKS;
  }
}
