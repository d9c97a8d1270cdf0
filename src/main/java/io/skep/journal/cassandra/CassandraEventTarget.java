package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.DriverException;
import io.skep.journal.TermOpened;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.CopyFailedException;
import io.skep.journal.copy.EventSource;
import io.skep.journal.copy.EventTarget;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/**
 * Fills an empty keyspace with the events of another journal.
 *
 * <p>Until the copy is complete, the keyspace's current leader term stays 0, so managers reject it
 * as empty. The copy can be interrupted at any time and resumed.
 */
final class CassandraEventTarget implements EventTarget {
  /** A placeholder election for a keyspace that no manager has taken over yet. */
  private static final Election COPY = new Election("copy", 0);

  /** How many events a resumed copy repeats, because concurrent writes may have left gaps. */
  private static final int UNCERTAIN = 1_000;

  private final Tables tables;
  private final String keyspace;
  private final KeyCheck key;
  private final Runnable end;

  private CassandraEventTarget(Tables tables, String keyspace, KeyCheck key, Runnable end) {
    this.tables = tables;
    this.keyspace = keyspace;
    this.key = key;
    this.end = end;
  }

  /** Reserves the keyspace; throws {@link CopyFailedException} if a swarm already uses it. */
  static EventTarget reserve(Tables tables, String keyspace, KeyCheck key, Runnable end) {
    var before = tables.terms().agreed();
    requireFree(before, keyspace, key);
    var target = new CassandraEventTarget(tables, keyspace, key, end);
    target.open(before, 0);
    return target;
  }

  private static void requireFree(TermTable.Open open, String keyspace, KeyCheck key) {
    if (open.keyCheck().filter(check -> !key.isOfThisKey(check)).isPresent()) {
      throw new CopyFailedException(
          "keyspace " + keyspace + " belongs to another swarm (expected: an empty one)");
    }
    if (open.term() != 0) {
      throw new CopyFailedException(
          "keyspace " + keyspace + " already has events of this swarm (expected: an empty one)");
    }
  }

  private void open(TermTable.Open before, long term) {
    if (!tables.terms().take(before, term, UUID.randomUUID(), COPY, key.create())) {
      throw new CopyFailedException("keyspace " + keyspace + " was taken by another process");
    }
  }

  @Override
  public long begun() {
    long from = tables.terms().since(TermHistory.NONE).newestBeginning();
    return Math.max(0, tables.log().highest(from) - UNCERTAIN);
  }

  @Override
  public void add(List<CopiedEvent> events) {
    for (var event : events) {
      if (event.opensTerm()) {
        begin(event);
      }
    }
    try {
      tables
          .entityRows()
          .write(
              events.stream()
                  .filter(event -> !event.opensTerm() && !event.isEmptied())
                  .map(LogRow::of)
                  .toList());
      tables.log().writeEach(events.stream().map(LogRow::of).toList());
    } catch (DriverException e) {
      throw new CopyFailedException(
          "Cassandra does not take events: "
              + CassandraSessions.reason(e)
              + "; start the copy again to continue it");
    }
  }

  private void begin(CopiedEvent event) {
    var opened = TermOpened.read(event.sealed());
    var at = Instant.ofEpochMilli(event.writtenAt());
    if (!tables.terms().record(event.term(), event.index(), opened.node(), at, 0)) {
      throw new CopyFailedException("keyspace " + keyspace + " was taken by another process");
    }
  }

  @Override
  public EventSource written() {
    return new CassandraEventSource(tables, () -> {});
  }

  /** Opens the latest term of the copied events, so that the next leader takes a higher one. */
  @Override
  public void complete() {
    var terms = tables.terms();
    open(terms.agreed(), terms.since(TermHistory.NONE).newest());
  }

  @Override
  public void close() {
    end.run();
  }
}
