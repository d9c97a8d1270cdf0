package io.skep.audit.retention;

import io.skep.audit.proof.TilePath;

/**
 * Decides at which event the next piece (file) of the event archive ends.
 *
 * @param from the index of the last archived event
 * @param last the index of the last event in the log
 * @param objects the overhead that each piece repeats: the number of retained events or of objects
 *     in the swarm, whichever is larger
 * @param exact the first index at which the state can still be restored, if content was removed
 * @param allowed the index of the last event that no subscriber still needs
 */
record NextPiece(long from, long last, long objects, long exact, long allowed) {
  /** A piece of this many events takes a few seconds to read. */
  private static final long USUAL = 250_000;

  private static final int TILE = TilePath.WIDTH;

  /** The fraction of the size limit in use after a piece, so that the next is not due yet. */
  private static final double FILLED = 0.9;

  /** Returns the piece's last index under a size limit; {@link #from} if none is due. */
  long bySize(long bytes, long limit) {
    long excess = (long) ((last - from) * (1 - FILLED * limit / Math.max(1, bytes)));
    return bytes > limit ? end(Math.max(from + excess, least())) : from;
  }

  /**
   * Returns the piece's last index under an age limit; {@link #from} if none is due.
   *
   * @param old the index of the last event that is too old
   * @param late whether an event is far over the age limit
   */
  long byAge(long old, boolean late) {
    return late || old - from >= USUAL ? end(old) : from;
  }

  /** The smallest end index that gives a piece twice as many new events as its overhead. */
  private long least() {
    return Math.ceilDiv(Math.max(exact, from + Math.max(TILE, 2 * objects)), TILE) * TILE;
  }

  /**
   * Limits the end index and rounds it down to a tile (a fixed-size block) of the Merkle tree,
   * leaving at least one tile in the log. Returns {@link #from} if the piece would be too small.
   */
  private long end(long wanted) {
    long end =
        Math.min(Math.min(wanted, Math.max(least(), from + USUAL)), Math.min(allowed, last - TILE))
            / TILE
            * TILE;
    return end < least() ? from : end;
  }
}
