package io.skep.journal.cassandra;

import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import java.util.List;

/** Reads the events in a Cassandra keyspace, to copy them. No manager may write meanwhile. */
final class CassandraEventSource implements EventSource {
  private final LogTable log;
  private final TermHistory terms;
  private final long last;
  private final Runnable onClose;

  CassandraEventSource(Tables tables, Runnable onClose) {
    this.onClose = onClose;
    this.log = tables.log();
    this.terms = tables.terms().readHistory(TermHistory.NONE);
    this.last = lastValid(log.highestIndex(terms.newestTermStart()));
  }

  @Override
  public long lastIndex() {
    return last;
  }

  @Override
  public List<CopiedEvent> readAfter(long index) {
    return validRowsAfter(index).stream().map(CassandraEventSource::event).toList();
  }

  private List<LogRow> validRowsAfter(long after) {
    return terms.contiguousRows(log.page(after, LogTable.PAGE_SIZE), after + 1);
  }

  /** Finds the last valid index. Trailing rows may be from a deposed leader or a partial write. */
  private long lastValid(long highest) {
    long from = highest;
    while (from > 0 && validRowsAfter(from).isEmpty()) {
      from = Math.max(0, from - LogTable.PAGE_SIZE);
    }
    for (var rows = validRowsAfter(from); !rows.isEmpty(); rows = validRowsAfter(from)) {
      from = rows.getLast().index();
    }
    return from;
  }

  private static CopiedEvent event(LogRow row) {
    return new CopiedEvent(
        row.index(),
        row.term(),
        row.writtenAt(),
        row.persistenceId(),
        row.sequenceNr(),
        row.writer(),
        row.adapterManifest(),
        row.payload().serializerId(),
        row.payload().manifest(),
        row.payload().bytes());
  }

  @Override
  public void close() {
    onClose.run();
  }
}
