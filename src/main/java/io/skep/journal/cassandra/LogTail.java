package io.skep.journal.cassandra;

import java.util.List;

/**
 * Tracks up to which index the log in Cassandra is committed.
 *
 * <p>Written by one thread, read by any. A row is committed if no later leader can ignore it. This
 * is the case if a newer leader has already taken over the log including this row, or if the table
 * of terms, read after the row, still has the row's term as the newest.
 */
final class LogTail {
  private final EntityHeads heads = new EntityHeads();
  private volatile TermHistory termHistory = TermHistory.NONE;
  private volatile LogPlace last = LogPlace.START;

  /** The index of the last committed event, 0 for none. */
  long last() {
    return last.index();
  }

  LogPlace lastPlace() {
    return last;
  }

  /** The range of sequence numbers of an entity's committed events. */
  synchronized EntityHeads.Head head(String entity) {
    return heads.of(entity);
  }

  TermHistory tenures() {
    return termHistory;
  }

  /** Whether a stored event is committed, and not a leftover of a deposed leader. */
  boolean counts(long term, long index) {
    return index <= last() && termHistory.counts(term, index);
  }

  /** Reads the events committed since the last call; empty if there are none. */
  List<LogRow> follow(Tables tables) {
    var rows = tables.log().page(last(), LogTable.PAGE);
    if (rows.isEmpty()) {
      return rows;
    }
    // Must be read after the rows. If no other leader has taken over by now, any later one will see
    // at least these rows.
    var open = tables.terms().open();
    if (open.recorded() != termHistory.newest()) {
      readTerms(tables);
    }
    return advance(finalPart(termHistory.run(rows, last() + 1), open.term()));
  }

  /** Drops the newest recorded term's rows while a takeover, which may void them, is running. */
  private List<LogRow> finalPart(List<LogRow> rows, long openTerm) {
    long newest = termHistory.newest();
    return openTerm == newest
        ? rows
        : rows.stream().takeWhile(row -> row.term() != newest).toList();
  }

  /**
   * After this manager's takeover, reads the next page of remaining events; empty at the end. These
   * all count as committed, because no other manager can add to the log any more.
   */
  List<LogRow> takeOver(Tables tables) {
    readTerms(tables);
    return advance(termHistory.run(tables.log().page(last(), LogTable.PAGE), last() + 1));
  }

  /** Throws {@link EventsLostException} if a newer term has replaced committed events. */
  private void readTerms(Tables tables) {
    var terms = tables.terms().since(termHistory);
    if (last() > 0 && !terms.counts(last.term(), last())) {
      throw new EventsLostException(Loss.upTo(terms.endOf(last.term()) + 1, last));
    }
    termHistory = terms;
  }

  /** Records that a term of this manager starts after the last committed event. */
  void begin(long term) {
    termHistory = termHistory.with(term, last() + 1);
  }

  /** Records that these rows are committed. */
  synchronized List<LogRow> advance(List<LogRow> rows) {
    if (!rows.isEmpty()) {
      rows.forEach(heads::add);
      last = rows.getLast().place();
    }
    return rows;
  }
}
