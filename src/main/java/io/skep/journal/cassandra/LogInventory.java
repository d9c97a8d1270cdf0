package io.skep.journal.cassandra;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which events a Cassandra keyspace has, from a scan of all rows. Safe while a leader writes. Each
 * event is in the log table, and in the per-entity table ("messages").
 *
 * @param end the highest index that is known to have been written
 * @param present the indexes that have a valid row in the log
 * @param notInEntities the indexes of events that are missing from the per-entity table
 * @param replaced events that managers have seen, but whose indexes a later leader has reused
 * @param highestTerm the highest leader term known from a row, a loss report or this manager
 */
record LogInventory(
    TermHistory terms,
    long end,
    BitSet present,
    BitSet notInEntities,
    List<LostRows> replaced,
    long highestTerm) {

  /** Scans the keyspace, given the newest event that this manager has seen. */
  static LogInventory scan(Tables tables, KeyspaceScans scans, LogRowPosition lastSeen) {
    // Read the log's end first, because terms and per-entity rows are written before log rows.
    long highest = tables.log().highestIndex(scans.lastBucketStart());
    var terms = tables.terms().readHistory(TermHistory.NONE);
    var inEntities = new BitSet();
    scans.forEachEntityRow(row -> markIfValid(inEntities, row, terms));
    var present = new BitSet();
    var notInEntities = new BitSet();
    var expectedRanges = new LinkedHashSet<LostRows>();
    var reported = tables.lossReports().all().stream().map(LossReports.Report::loss).toList();
    var lastOfUnrecordedTerm = LogRowPosition.START;
    for (var rows = tables.log().rows(1, highest); rows.hasNext(); ) {
      var row = rows.next();
      lastOfUnrecordedTerm =
          row.term() > terms.newestTerm() ? row.position() : lastOfUnrecordedTerm;
      if (markIfValid(present, row, terms)
          && !inEntities.get(bit(row.index()))
          && needsEntityRow(row, tables, reported)) {
        notInEntities.set(bit(row.index()));
      }
    }
    // These ranges must exist, lost or not. Each extends the log, unless a later term replaced it.
    Stream.of(lastSeen, lastOfUnrecordedTerm)
        .forEach(position -> expectedRanges.add(LostRows.upTo(position.index(), position)));
    reported.stream().filter(LostRows::isInLog).forEach(expectedRanges::add);
    long end = Math.max(present.length() - 1L, terms.newestTermStart() - 1);
    long highestTerm = terms.newestTerm();
    var replaced = new LinkedHashSet<LostRows>();
    for (var expected : expectedRanges) {
      highestTerm = Math.max(highestTerm, expected.term());
      if (expected.term() != 0 && terms.termAt(expected.to()) > expected.term()) {
        replaced.add(
            LostRows.upTo(
                terms.lastIndexOf(expected.term()) + 1,
                new LogRowPosition(expected.to(), expected.term())));
      } else {
        end = Math.max(end, expected.to());
      }
    }
    return new LogInventory(
        terms, Math.max(0, end), present, notInEntities, List.copyOf(replaced), highestTerm);
  }

  /** Sets the row's bit and returns true if the row is valid, that is, not a deposed leader's. */
  static boolean markIfValid(BitSet indexes, LogRow row, TermHistory terms) {
    boolean valid = terms.isValid(row.term(), row.index());
    if (valid) {
      indexes.set(bit(row.index()));
    }
    return valid;
  }

  /**
   * Whether the per-entity table must have this event. A term's opening marker and deleted events
   * are not needed. An event whose payload was removed ("emptied") is only needed if a manager that
   * saw it with its payload has reported it lost.
   */
  private static boolean needsEntityRow(LogRow row, Tables tables, List<LostRows> reported) {
    return !row.isTermMarker()
        && (!row.isEmptied() || reported.stream().anyMatch(loss -> loss.includes(row)))
        && tables.entities().deletedTo(row.persistenceId()) < row.sequenceNr();
  }

  static int bit(long index) {
    return Math.toIntExact(index);
  }

  /** The ranges of the log that have no valid rows. */
  List<LostRows> gaps() {
    var gaps = new ArrayList<LostRows>();
    for (long from = present.nextClearBit(1); from <= end; ) {
      int next = present.nextSetBit(bit(from));
      gaps.add(LostRows.ofLog(from, next < 0 ? end : next - 1L));
      from = next < 0 ? end + 1 : present.nextClearBit(next);
    }
    return gaps;
  }

  List<String> describeMissing() {
    var descriptions = new ArrayList<String>();
    gaps().forEach(gap -> descriptions.add(gap.describe()));
    replaced.forEach(
        loss -> descriptions.add(loss.describe() + ", replaced by those of a later leader"));
    int count = notInEntities.cardinality();
    if (count > 0) {
      descriptions.add(
          count
              + (count == 1 ? " event" : " events")
              + " in the table messages, the first at index "
              + notInEntities.nextSetBit(0));
    }
    return descriptions;
  }
}
