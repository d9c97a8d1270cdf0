package io.skep.journal.cassandra;

import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import java.util.List;

/** Reads a swarm's events from its keyspace, for a copy. No manager may write at the same time. */
final class CassandraEventSource implements EventSource {
  private final LogTable log;
  private final TermHistory terms;
  private final long last;
  private final Runnable end;

  CassandraEventSource(Tables tables, Runnable end) {
    this.end = end;
    this.log = tables.log();
    this.terms = tables.terms().since(TermHistory.NONE);
    this.last = lastValid(log.highest(terms.newestBeginning()));
  }

  @Override
  public long last() {
    return last;
  }

  @Override
  public List<CopiedEvent> after(long index) {
    return rows(index).stream().map(CassandraEventSource::event).toList();
  }

  private List<LogRow> rows(long after) {
    return terms.run(log.page(after, LogTable.PAGE), after + 1);
  }

  /** Finds the last valid index. Trailing rows may be from a deposed leader or a partial write. */
  private long lastValid(long highest) {
    long from = highest;
    while (from > 0 && rows(from).isEmpty()) {
      from = Math.max(0, from - LogTable.PAGE);
    }
    for (var rows = rows(from); !rows.isEmpty(); rows = rows(from)) {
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
    end.run();
  }
}
