package io.skep.audit.retention;

import io.skep.audit.proof.TilePath;

/**
 * Decides at which event the next piece (file) of the event archive ends. Old events move there
 * from the log when the log exceeds its size or age limit.
 *
 * @param from the index of the last archived event
 * @param last the index of the last event in the log
 * @param overhead how many entries each piece must repeat: the earlier events that are retained, or
 *     the objects in the swarm, whichever is more
 * @param firstRestorable the first index whose state can be restored despite erased payloads
 * @param lastAllowed the index of the last event that no event subscriber still needs
 */
record NextPiece(long from, long last, long overhead, long firstRestorable, long lastAllowed) {
  /** A piece of this many events takes a few seconds to read. */
  private static final long TARGET_EVENTS = 250_000;

  private static final int TILE_WIDTH = TilePath.FULL_WIDTH;

  /** Archiving shrinks the log to this share of its size limit, so no new piece is due at once. */
  private static final double TARGET_FILL = 0.9;

  /** Returns the piece's last index under a size limit; {@link #from} if none is due. */
  long endBySize(long bytes, long limit) {
    long excess = (long) ((last - from) * (1 - TARGET_FILL * limit / Math.max(1, bytes)));
    return bytes > limit ? alignEnd(Math.max(from + excess, minEnd())) : from;
  }

  /** Returns the piece's last index under an age limit; {@link #from} if none is due. */
  long endByAge(long lastExpiredIndex, boolean isFarOverLimit) {
    return isFarOverLimit || lastExpiredIndex - from >= TARGET_EVENTS
        ? alignEnd(lastExpiredIndex)
        : from;
  }

  /** The smallest end index that gives a piece twice as many new events as its overhead. */
  private long minEnd() {
    return Math.ceilDiv(
            Math.max(firstRestorable, from + Math.max(TILE_WIDTH, 2 * overhead)), TILE_WIDTH)
        * TILE_WIDTH;
  }

  /**
   * Limits the end index and rounds it down to a tile (a fixed-size block) of the Merkle tree,
   * leaving at least one tile in the log. Returns {@link #from} if the piece would be too small.
   */
  private long alignEnd(long desiredEnd) {
    long end =
        Math.min(
                Math.min(desiredEnd, Math.max(minEnd(), from + TARGET_EVENTS)),
                Math.min(lastAllowed, last - TILE_WIDTH))
            / TILE_WIDTH
            * TILE_WIDTH;
    return end < minEnd() ? from : end;
  }
}
