package io.skep.audit.retention;

import io.skep.audit.proof.TilePath;

/**
 * Decides up to which event the next piece of the archive goes.
 *
 * @param from the last event that is in the archive
 * @param last the last event of the log
 * @param objects how much each piece repeats: the kept events, or else the objects of the swarm
 * @param exact the first event after which the state is known, if content was removed
 * @param allowed the last event that no subscriber still needs
 */
record NextPiece(long from, long last, long objects, long exact, long allowed) {
  /** A piece of so many events is read in some seconds. */
  private static final long USUAL = 250_000;

  private static final int TILE = TilePath.WIDTH;

  /** How much of the limit is left after a piece, so that the next one is not due at once. */
  private static final double FILLED = 0.9;

  /** Returns the end of the piece for a log of a size; {@link #from} if none is due. */
  long bySize(long bytes, long limit) {
    long excess = (long) ((last - from) * (1 - FILLED * limit / Math.max(1, bytes)));
    return bytes > limit ? end(Math.max(from + excess, least())) : from;
  }

  /**
   * Returns the end of the piece for a limit of age; {@link #from} if none is due.
   *
   * @param old the last event that is too old
   * @param late whether an event is much too old
   */
  long byAge(long old, boolean late) {
    return late || old - from >= USUAL ? end(old) : from;
  }

  /** The earliest end with which a piece has twice as many new events as it repeats. */
  private long least() {
    return Math.ceilDiv(Math.max(exact, from + Math.max(TILE, 2 * objects)), TILE) * TILE;
  }

  /** Pieces end with a tile of the tree, and leave at least one in the log. */
  private long end(long wanted) {
    long end =
        Math.min(Math.min(wanted, Math.max(least(), from + USUAL)), Math.min(allowed, last - TILE))
            / TILE
            * TILE;
    return end < least() ? from : end;
  }
}
