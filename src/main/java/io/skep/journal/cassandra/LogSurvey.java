package io.skep.journal.cassandra;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which events a Cassandra keyspace has, from a scan of all rows. Safe while a leader writes.
 *
 * @param end the highest index that is known to have been written
 * @param present the indexes that have a valid row in the log
 * @param notInEntities the indexes of events that are missing from the per-entity table
 * @param replaced events that managers have seen, but whose indexes a later leader has reused
 * @param highestTerm the highest term known from a row, a loss report or this manager
 */
record LogSurvey(
    TermHistory terms,
    long end,
    BitSet present,
    BitSet notInEntities,
    List<Loss> replaced,
    long highestTerm) {

  /** Scans the keyspace, given the newest event that this manager has seen. */
  static LogSurvey of(Tables tables, KeyspaceScans scans, LogPlace seen) {
    // Read the log's end first, because terms and per-entity rows are written before log rows.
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

  /** Sets the row's bit and returns true if the row is valid, that is, not a deposed leader's. */
  static boolean mark(BitSet indexes, LogRow row, TermHistory terms) {
    boolean valid = terms.counts(row.term(), row.index());
    if (valid) {
      indexes.set(bit(row.index()));
    }
    return valid;
  }

  /**
   * Whether the per-entity table must have this event. An event whose payload was removed is only
   * needed if a manager that saw it with its payload has reported it lost.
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

  /** Describes everything that is missing, for the operator. */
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
