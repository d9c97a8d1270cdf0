package io.skep.journal.cassandra;

import java.util.Optional;

/**
 * Checks whether Cassandra still has all events that it acknowledged. The term history gives each
 * term (a leader's tenure) a range of log indexes. A row outside its term's range is invalid: a
 * deposed leader wrote it. Nothing is cached, and results are correct even while a leader writes.
 * Calls block and throw the driver's exceptions.
 */
final class LogCheck {
  private final Tables tables;

  LogCheck(Tables tables) {
    this.tables = tables;
  }

  /** Returns the missing events up to one that a manager has seen; empty if that event is there. */
  Optional<LostRows> lossUpTo(LogRowPosition seen) {
    if (seen.index() == 0) {
      return Optional.empty();
    }
    var terms = tables.terms().readHistory(TermHistory.NONE);
    if (terms.termAt(seen.index()) > seen.term()) {
      return Optional.of(LostRows.upTo(terms.lastIndexOf(seen.term()) + 1, seen));
    }
    if (terms.isValid(seen.term(), seen.index()) && Replies.await(tables.log().existsAsync(seen))) {
      return Optional.empty();
    }
    return Optional.of(LostRows.upTo(lastValidBefore(seen.index(), terms) + 1, seen));
  }

  private long lastValidBefore(long index, TermHistory terms) {
    long found = 0;
    for (long to = index - 1; found == 0 && to > 0; to -= LogTable.PAGE_SIZE) {
      for (var positions = tables.log().positions(Math.max(1, to - LogTable.PAGE_SIZE + 1), to);
          positions.hasNext(); ) {
        var position = positions.next();
        found = terms.isValid(position.term(), position.index()) ? position.index() : found;
      }
    }
    return found;
  }

  /** Returns the first gap after an index: missing events that are followed by later ones. */
  Optional<LostRows> gapAfter(long index) {
    long highest = tables.log().highestIndex(index);
    // A term is recorded before its rows are written, so these terms explain all rows seen so far.
    var terms = tables.terms().readHistory(TermHistory.NONE);
    long next = index + 1;
    for (var positions = tables.log().positions(next, highest); positions.hasNext(); ) {
      var position = positions.next();
      if (position.term() > terms.newestTerm()) {
        return lossUpTo(position);
      }
      if (terms.isValid(position.term(), position.index())) {
        if (position.index() > next) {
          // Read the gap again: its rows may have been written while this read was running.
          return gapIn(next, position.index() - 1);
        }
        next++;
      }
    }
    return gapIn(next, terms.newestTermStart() - 1);
  }

  /** Returns the first gap in a range of committed events. Both bounds are inclusive. */
  Optional<LostRows> gapIn(long from, long to) {
    return from > to
        ? Optional.empty()
        : tables
            .terms()
            .readHistory(TermHistory.NONE)
            .firstGap(tables.log().positions(from, to), from, to);
  }

  /** Returns the part of a loss that is still missing; empty if the rows are back. */
  Optional<LostRows> remainingLoss(LostRows loss) {
    if (loss.isInLog()) { // otherwise it is in the per-entity table
      var seen = // term 0 means unknown
          loss.term() == 0 ? LogRowPosition.START : new LogRowPosition(loss.to(), loss.term());
      return lossUpTo(seen).or(() -> gapIn(loss.from(), loss.to()));
    }
    var gapCheck = new SequenceGapCheck(loss.entity(), loss.from(), loss.to());
    var terms = tables.terms().readHistory(TermHistory.NONE);
    tables
        .entities()
        .read(
            loss.entity(),
            loss.from(),
            loss.to(),
            terms::isValid,
            stored -> gapCheck.accept(stored.sequenceNr()));
    return gapCheck.missing(tables.entities());
  }
}
