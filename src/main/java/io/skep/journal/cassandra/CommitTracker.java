package io.skep.journal.cassandra;

import java.util.List;

/**
 * Tracks up to which index the log in Cassandra is committed.
 *
 * <p>Written by one thread, read by any. A row is committed if no later leader can ignore it. This
 * is the case if a newer leader has already taken over the log including this row, or if the table
 * of terms, read after the row, still has the row's term as the newest. A leader first opens its
 * term, and records where the term starts once its takeover is complete.
 */
final class CommitTracker {
  private final EntityRanges ranges = new EntityRanges();
  private volatile TermHistory termHistory = TermHistory.NONE;
  private volatile LogRowPosition last = LogRowPosition.START;

  /** The index of the last committed event, 0 for none. */
  long lastIndex() {
    return last.index();
  }

  LogRowPosition lastPosition() {
    return last;
  }

  /** The range of sequence numbers of an entity's committed events. */
  synchronized EntityRanges.Range sequenceRangeOf(String entity) {
    return ranges.rangeOf(entity);
  }

  TermHistory termHistory() {
    return termHistory;
  }

  /** Whether a stored event is committed, and not a leftover of a deposed leader. */
  boolean isCommitted(long term, long index) {
    return index <= lastIndex() && termHistory.isValid(term, index);
  }

  /** Reads the events committed since the last call; empty if there are none. */
  List<LogRow> readNewlyCommitted(Tables tables) {
    var rows = tables.log().page(lastIndex(), LogTable.PAGE_SIZE);
    if (rows.isEmpty()) {
      return rows;
    }
    // Must be read after the rows. If no other leader has taken over by now, any later one will see
    // at least these rows.
    // The row has the newest opened term, and the newest term whose start is recorded.
    var current = tables.terms().readOpenTerm();
    if (current.newestRecordedTerm() != termHistory.newestTerm()) {
      readTerms(tables);
    }
    return markCommitted(
        committedPrefix(termHistory.contiguousRows(rows, lastIndex() + 1), current.term()));
  }

  /** Drops the newest recorded term's rows while a takeover, which may void them, is running. */
  private List<LogRow> committedPrefix(List<LogRow> rows, long openTerm) {
    long newest = termHistory.newestTerm();
    return openTerm == newest
        ? rows
        : rows.stream().takeWhile(row -> row.term() != newest).toList();
  }

  /**
   * After this manager's takeover, reads the next page of remaining events; empty at the end. These
   * all count as committed, because no other manager can add to the log any more.
   */
  List<LogRow> readAfterTakeover(Tables tables) {
    readTerms(tables);
    return markCommitted(
        termHistory.contiguousRows(
            tables.log().page(lastIndex(), LogTable.PAGE_SIZE), lastIndex() + 1));
  }

  /** Throws {@link EventsLostException} if a newer term has replaced committed events. */
  private void readTerms(Tables tables) {
    var terms = tables.terms().readHistory(termHistory);
    if (lastIndex() > 0 && !terms.isValid(last.term(), lastIndex())) {
      throw new EventsLostException(LostRows.upTo(terms.lastIndexOf(last.term()) + 1, last));
    }
    termHistory = terms;
  }

  /** Records that a term of this manager starts after the last committed event. */
  void beginTerm(long term) {
    termHistory = termHistory.with(term, lastIndex() + 1);
  }

  synchronized List<LogRow> markCommitted(List<LogRow> rows) {
    if (!rows.isEmpty()) {
      rows.forEach(ranges::add);
      last = rows.getLast().position();
    }
    return rows;
  }
}
