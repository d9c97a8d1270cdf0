package io.skep.journal.raft;

import java.util.concurrent.TimeUnit;

/**
 * Limits what a journal may do while its disk is nearly full. The journal gets a small write
 * allowance, which fits into the preallocated segment of the Raft log, and then stops. The rest of
 * that segment and the {@link DiskReserve} are saved for daemon starts and for cleanup requests
 * (which may free space, such as removing a service), so that neither a crash loop nor a client can
 * use them up before an operator intervenes.
 *
 * <p>Used on the journal's main thread.
 */
final class LowSpace {
  /** Enough to record that the disk is full, and for an idle swarm to keep running. */
  private static final long UNASKED_BYTES = 256 << 10;

  /** Enough to stop and remove a thousand tasks. */
  private static final long ASKED_BYTES = 1 << 20;

  /** More than one, because another process may take the space freed for starting the member. */
  private static final int STARTS = 3;

  /**
   * Restarts without a cleanup request. They are needed because each new term allocates a log
   * segment, so an election can stop a majority whose disks are full.
   */
  private static final int UNASKED_STARTS = 2;

  private static final long FIRST_PAUSE = TimeUnit.SECONDS.toNanos(2);
  private static final long LONGEST_PAUSE = TimeUnit.MINUTES.toNanos(5);

  private long allowance = UNASKED_BYTES;
  private long writesUntil = -1;
  private int starts = STARTS;
  private long pause;
  private long offeredAt;

  /** Whether a leader still has allowance, given the total bytes this process has logged. */
  boolean mayWrite(long logged) {
    if (writesUntil < 0) {
      writesUntil = logged + allowance;
    }
    return logged < writesUntil;
  }

  /**
   * Grants a larger allowance for a cleanup request. The allowance counts from the next write,
   * because a member that is started for the request replays its log first.
   */
  void asked() {
    allowance = ASKED_BYTES;
    writesUntil = -1;
    starts = STARTS;
  }

  /** Uses up one attempt to start the Raft member from the reserve; false if none is left. */
  boolean mayStart() {
    if (starts == 0) {
      return false;
    }
    starts--;
    return true;
  }

  boolean hasStarts() {
    return starts > 0;
  }

  /** Whether to offer leadership to others now. Backs off, because each offer blocks writes. */
  boolean mayOfferLeadership(long nanos) {
    if (pause > 0 && nanos - offeredAt < pause) {
      return false;
    }
    offeredAt = nanos;
    pause = Math.clamp(2 * pause, FIRST_PAUSE, LONGEST_PAUSE);
    return true;
  }

  /** Called while the disk has enough space. */
  void ended() {
    allowance = UNASKED_BYTES;
    writesUntil = -1;
    starts = UNASKED_STARTS;
    pause = 0;
  }
}
