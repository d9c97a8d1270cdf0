package io.skep.journal.cassandra;

import java.util.Optional;

/** Checks that a read of an entity's rows returns each sequence number of a range. */
final class EntityRun {
  private final String entity;
  private final long to;
  private long next;

  /** Both bounds are inclusive. */
  EntityRun(String entity, long from, long to) {
    this.entity = entity;
    this.next = from;
    this.to = to;
  }

  /** Records a row that was read; returns false if an earlier row is missing. */
  boolean accepts(long sequenceNr) {
    if (sequenceNr == next) {
      next++;
    }
    return sequenceNr < next || next > to;
  }

  /** Returns the range that was not read, unless those events were deleted in the meantime. */
  Optional<Loss> missing(EntityTable table) {
    return next > to || table.deletedTo(entity) >= next
        ? Optional.empty()
        : Optional.of(Loss.ofEntity(entity, next, to));
  }
}
