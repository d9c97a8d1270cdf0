package io.skep.journal.cassandra;

import java.util.Optional;

/** Checks that a read of an entity's rows returns each sequence number of a range. */
final class SequenceGapCheck {
  private final String entity;
  private final long to;
  private long nextExpected;

  /** Both bounds are inclusive. */
  SequenceGapCheck(String entity, long from, long to) {
    this.entity = entity;
    this.nextExpected = from;
    this.to = to;
  }

  /** Records a row that was read; returns false if an earlier row is missing. */
  boolean accept(long sequenceNr) {
    if (sequenceNr == nextExpected) {
      nextExpected++;
    }
    return sequenceNr < nextExpected || nextExpected > to;
  }

  /** Returns the range that is lost: not read, and not deleted on purpose in the meantime. */
  Optional<LostRows> missing(EntityTable table) {
    return nextExpected > to || table.deletedTo(entity) >= nextExpected
        ? Optional.empty()
        : Optional.of(LostRows.ofEntity(entity, nextExpected, to));
  }
}
