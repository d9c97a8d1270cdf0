package io.skep.journal.cassandra;

import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import java.util.List;

/** Reads the events of a swarm from its keyspace. No manager may write to it meanwhile. */
final class CassandraEventSource implements EventSource {
  private final LogTable log;
  private final TermHistory terms;
  private final long last;
  private final Runnable end;

  /**
   * @param end runs when the source is closed
   */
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

  /**
   * The last event up to an index. Rows at the end may be of a deposed leader or of an incomplete
   * write.
   */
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
