package io.skep.journal.cassandra;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a keyspace has of the log, from a read of all its rows. It may be taken while a leader
 * writes.
 *
 * @param end the highest index that is known to have been written
 * @param present the indexes that have a valid row in the log
 * @param notInEntities the indexes of events that the entities' table lacks
 * @param replaced what managers have seen where a later leader has written other events
 * @param highestTerm the highest term that a row, a report or this manager names
 */
record LogSurvey(
    TermHistory terms,
    long end,
    BitSet present,
    BitSet notInEntities,
    List<Loss> replaced,
    long highestTerm) {

  /**
   * Reads the keyspace.
   *
   * @param seen the newest event that this manager has seen
   */
  static LogSurvey of(Tables tables, KeyspaceScans scans, LogPlace seen) {
    // In this order: terms and the entities' rows are written before the rows of the log.
    long highest = tables.log().highest(scans.lastBucket());
    var terms = tables.terms().since(TermHistory.NONE);
    var inEntities = new BitSet();
    scans.entityRows(row -> mark(inEntities, row, terms));
    var present = new BitSet();
    var notInEntities = new BitSet();
    var claims = new LinkedHashSet<Loss>();
    var reported = tables.reports().all().stream().map(LossReports.Report::loss).toList();
    var unrecorded = LogPlace.START;
    for (var rows = tables.log().rows(1, highest); rows.hasNext(); ) {
      var row = rows.next();
      unrecorded = row.term() > terms.newest() ? row.place() : unrecorded;
      if (mark(present, row, terms)
          && !inEntities.get(bit(row.index()))
          && belongsToEntity(row, tables, reported)) {
        notInEntities.set(bit(row.index()));
      }
    }
    Stream.of(seen, unrecorded).forEach(place -> claims.add(Loss.upTo(place.index(), place)));
    reported.stream().filter(Loss::isOfLog).forEach(claims::add);
    long end = Math.max(present.length() - 1L, terms.newestBeginning() - 1);
    long highestTerm = terms.newest();
    var replaced = new LinkedHashSet<Loss>();
    for (var claim : claims) {
      highestTerm = Math.max(highestTerm, claim.term());
      if (claim.term() != 0 && terms.termAt(claim.to()) > claim.term()) {
        replaced.add(
            Loss.upTo(terms.endOf(claim.term()) + 1, new LogPlace(claim.to(), claim.term())));
      } else {
        end = Math.max(end, claim.to());
      }
    }
    return new LogSurvey(
        terms, Math.max(0, end), present, notInEntities, List.copyOf(replaced), highestTerm);
  }

  /** Sets the bit of a valid row; returns whether it is valid. */
  static boolean mark(BitSet indexes, LogRow row, TermHistory terms) {
    boolean valid = terms.counts(row.term(), row.index());
    if (valid) {
      indexes.set(bit(row.index()));
    }
    return valid;
  }

  /**
   * Whether the entities' table must have this event. An emptied one is needed only by a manager
   * that saw it whole, and that has reported its loss.
   */
  private static boolean belongsToEntity(LogRow row, Tables tables, List<Loss> reported) {
    return !row.isOwn()
        && (!row.isEmptied() || reported.stream().anyMatch(loss -> loss.includes(row)))
        && tables.entities().deletedTo(row.persistenceId()) < row.sequenceNr();
  }

  static int bit(long index) {
    return Math.toIntExact(index);
  }

  /** The ranges of the log that have no valid rows. */
  List<Loss> holes() {
    var holes = new ArrayList<Loss>();
    for (long from = present.nextClearBit(1); from <= end; ) {
      int next = present.nextSetBit(bit(from));
      holes.add(Loss.ofLog(from, next < 0 ? end : next - 1L));
      from = next < 0 ? end + 1 : present.nextClearBit(next);
    }
    return holes;
  }

  /** Names all that is missing, for people. */
  List<String> words() {
    var words = new ArrayList<String>();
    holes().forEach(hole -> words.add(hole.words()));
    replaced.forEach(loss -> words.add(loss.words() + ", replaced by those of a later leader"));
    int count = notInEntities.cardinality();
    if (count > 0) {
      words.add(
          count
              + (count == 1 ? " event" : " events")
              + " in the table messages, the first at index "
              + notInEntities.nextSetBit(0));
    }
    return words;
  }
}
