package io.skep.journal.raft;

import java.util.concurrent.TimeUnit;

/**
 * Limits what the Raft journal may do while its disk is nearly full. The journal gets a small write
 * allowance, which fits into the preallocated segment of the Raft log, and then stops. The rest of
 * that segment and the {@link DiskReserve} are saved for daemon starts and for cleanup requests
 * (which may free space, such as removing a service), so that neither a crash loop nor a client can
 * use them up before an operator intervenes.
 *
 * <p>Used on the journal's main thread.
 */
final class LowSpacePolicy {
  /** Enough to record that the disk is full, and for an idle swarm to keep running. */
  private static final long DEFAULT_ALLOWANCE_BYTES = 256 << 10;

  /** Enough to stop and remove a thousand tasks. */
  private static final long CLEANUP_ALLOWANCE_BYTES = 1 << 20;

  /** Attempts to start the Raft member; several, as another process may take the freed space. */
  private static final int MAX_STARTS = 3;

  /**
   * Restarts without a cleanup request. They are needed because each new term allocates a log
   * segment, so an election can stop a majority whose disks are full.
   */
  private static final int MAX_AUTOMATIC_STARTS = 2;

  private static final long MIN_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long MAX_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(5);

  private long allowanceBytes = DEFAULT_ALLOWANCE_BYTES;
  private long writeLimitBytes = -1; // -1 until the next write sets it
  private int startsLeft = MAX_STARTS;
  private long backoffNanos;
  private long lastOfferNanos;

  /** Whether a leader still has allowance, given the total bytes this process has logged. */
  boolean mayWrite(long loggedBytes) {
    if (writeLimitBytes < 0) {
      writeLimitBytes = loggedBytes + allowanceBytes;
    }
    return loggedBytes < writeLimitBytes;
  }

  /**
   * Grants a larger allowance for a cleanup request. The allowance counts from the next write,
   * because a member that is started for the request replays its log first.
   */
  void grantCleanupAllowance() {
    allowanceBytes = CLEANUP_ALLOWANCE_BYTES;
    writeLimitBytes = -1;
    startsLeft = MAX_STARTS;
  }

  /** Uses up one attempt to start the Raft member from the reserve; false if none is left. */
  boolean tryConsumeRestart() {
    if (startsLeft == 0) {
      return false;
    }
    startsLeft--;
    return true;
  }

  boolean hasRestartsLeft() {
    return startsLeft > 0;
  }

  /** Whether to offer leadership to others now. Backs off, because each offer blocks writes. */
  boolean mayOfferLeadership(long nowNanos) {
    if (backoffNanos > 0 && nowNanos - lastOfferNanos < backoffNanos) {
      return false;
    }
    lastOfferNanos = nowNanos;
    backoffNanos = Math.clamp(2 * backoffNanos, MIN_BACKOFF_NANOS, MAX_BACKOFF_NANOS);
    return true;
  }

  /** Called while the disk has enough space. */
  void reset() {
    allowanceBytes = DEFAULT_ALLOWANCE_BYTES;
    writeLimitBytes = -1;
    startsLeft = MAX_AUTOMATIC_STARTS;
    backoffNanos = 0;
  }
}
