package io.skep.journal.raft;

import java.util.concurrent.TimeUnit;

/**
 * What a journal may still do while its disk is nearly full. It writes a little more, which fits
 * into the file that the Raft log has allocated, and then stops. The rest of that file and the
 * {@link DiskReserve} are kept for a daemon's start and for requests that may free space, so that
 * neither a crash loop nor a client can use them up before the operator comes.
 *
 * <p>Used on the journal's main thread.
 */
final class LowSpace {
  /** Enough to record that the disk is full, and for a quiet swarm to go on. */
  private static final long UNASKED_BYTES = 256 << 10;

  /** Enough to stop and remove a thousand tasks. */
  private static final long ASKED_BYTES = 1 << 20;

  /** Another writer may take the space that was freed for a start of the Raft member. */
  private static final int STARTS = 3;

  /** A new term needs a new file of the Raft log, so an election can stop a full majority. */
  private static final int UNASKED_STARTS = 2;

  private static final long FIRST_PAUSE = TimeUnit.SECONDS.toNanos(2);
  private static final long LONGEST_PAUSE = TimeUnit.MINUTES.toNanos(5);

  private long allowance = UNASKED_BYTES;
  private long writesUntil = -1;
  private int starts = STARTS;
  private long pause;
  private long offeredAt;

  /** Whether a leader may write, after so many bytes were logged by this process. */
  boolean mayWrite(long logged) {
    if (writesUntil < 0) {
      writesUntil = logged + allowance;
    }
    return logged < writesUntil;
  }

  /**
   * Allows more, for a request that may free space. It counts from the next write, as a member that
   * is started for the request reads its log again first.
   */
  void asked() {
    allowance = ASKED_BYTES;
    writesUntil = -1;
    starts = STARTS;
  }

  /** Whether the reserve may be used to start the Raft member; counts that start. */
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

  /** Whether it is time to offer the leadership to others. Each offer holds up writes. */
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
