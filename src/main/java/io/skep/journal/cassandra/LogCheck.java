package io.skep.journal.cassandra;

import java.util.Optional;

/**
 * Checks whether Cassandra still has all events that it acknowledged. Nothing is cached, and the
 * results are correct even while a leader writes. Calls block and throw the driver's exceptions.
 */
final class LogCheck {
  private final Tables tables;

  LogCheck(Tables tables) {
    this.tables = tables;
  }

  /** Returns the missing events up to one that a manager has seen; empty if that event is there. */
  Optional<Loss> before(LogPlace seen) {
    if (seen.index() == 0) {
      return Optional.empty();
    }
    var terms = tables.terms().since(TermHistory.NONE);
    if (terms.termAt(seen.index()) > seen.term()) {
      return Optional.of(Loss.upTo(terms.endOf(seen.term()) + 1, seen));
    }
    if (terms.counts(seen.term(), seen.index()) && Replies.await(tables.log().has(seen))) {
      return Optional.empty();
    }
    return Optional.of(Loss.upTo(lastValidBefore(seen.index(), terms) + 1, seen));
  }

  private long lastValidBefore(long index, TermHistory terms) {
    long found = 0;
    for (long to = index - 1; found == 0 && to > 0; to -= LogTable.PAGE) {
      for (var places = tables.log().places(Math.max(1, to - LogTable.PAGE + 1), to);
          places.hasNext(); ) {
        var place = places.next();
        found = terms.counts(place.term(), place.index()) ? place.index() : found;
      }
    }
    return found;
  }

  /** Returns the first gap after an index: missing events that are followed by later ones. */
  Optional<Loss> holeAfter(long index) {
    long highest = tables.log().highest(index);
    // A term is recorded before its rows are written, so these terms explain all rows seen so far.
    var terms = tables.terms().since(TermHistory.NONE);
    long next = index + 1;
    for (var places = tables.log().places(next, highest); places.hasNext(); ) {
      var place = places.next();
      if (place.term() > terms.newest()) {
        return before(place);
      }
      if (terms.counts(place.term(), place.index())) {
        if (place.index() > next) {
          // Read the gap again: its rows may have been written while this read was running.
          return holeIn(next, place.index() - 1);
        }
        next++;
      }
    }
    return holeIn(next, terms.newestBeginning() - 1);
  }

  /** Returns the first gap in a range of committed events. Both bounds are inclusive. */
  Optional<Loss> holeIn(long from, long to) {
    return from > to
        ? Optional.empty()
        : tables.terms().since(TermHistory.NONE).firstHole(tables.log().places(from, to), from, to);
  }

  /** Returns the part of a loss that is still missing; empty if the rows are back. */
  Optional<Loss> left(Loss loss) {
    if (loss.isOfLog()) {
      var seen = loss.term() == 0 ? LogPlace.START : new LogPlace(loss.to(), loss.term());
      return before(seen).or(() -> holeIn(loss.from(), loss.to()));
    }
    var rows = new EntityRun(loss.entity(), loss.from(), loss.to());
    var terms = tables.terms().since(TermHistory.NONE);
    tables
        .entities()
        .read(
            loss.entity(),
            loss.from(),
            loss.to(),
            terms::counts,
            stored -> rows.accepts(stored.sequenceNr()));
    return rows.missing(tables.entities());
  }
}
