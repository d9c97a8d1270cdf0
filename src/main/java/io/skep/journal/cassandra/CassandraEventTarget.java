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
 * Fills an empty keyspace with the events of another journal. Until the copy is complete, the
 * keyspace's current ("open") leader term stays 0, so managers reject it as empty. The copy can be
 * interrupted and resumed. A {@link KeyCheck} shows which swarm's key the keyspace belongs to.
 */
final class CassandraEventTarget implements EventTarget {
  /** Claiming a term records the Raft election that was won; a copy has none and records this. */
  private static final Election COPY_ELECTION = new Election("copy", 0);

  /** How many events a resumed copy repeats, because concurrent writes may have left gaps. */
  private static final int RESUME_OVERLAP = 1_000;

  private final Tables tables;
  private final String keyspace;
  private final KeyCheck keyCheck;
  private final Runnable onClose;

  private CassandraEventTarget(
      Tables tables, String keyspace, KeyCheck keyCheck, Runnable onClose) {
    this.tables = tables;
    this.keyspace = keyspace;
    this.keyCheck = keyCheck;
    this.onClose = onClose;
  }

  /** Reserves the keyspace; throws {@link CopyFailedException} if a swarm already uses it. */
  static EventTarget reserve(Tables tables, String keyspace, KeyCheck keyCheck, Runnable onClose) {
    var before = tables.terms().readOpenTermSerial();
    requireFree(before, keyspace, keyCheck);
    var target = new CassandraEventTarget(tables, keyspace, keyCheck, onClose);
    target.claimTerm(before, 0);
    return target;
  }

  private static void requireFree(TermTable.OpenTerm current, String keyspace, KeyCheck keyCheck) {
    if (current.keyCheck().filter(check -> !keyCheck.matches(check)).isPresent()) {
      throw new CopyFailedException(
          "keyspace " + keyspace + " belongs to another swarm (expected: an empty one)");
    }
    if (current.term() != 0) {
      throw new CopyFailedException(
          "keyspace " + keyspace + " already has events of this swarm (expected: an empty one)");
    }
  }

  private void claimTerm(TermTable.OpenTerm before, long term) {
    if (!tables.terms().claim(before, term, UUID.randomUUID(), COPY_ELECTION, keyCheck.create())) {
      throw new CopyFailedException("keyspace " + keyspace + " was taken by another process");
    }
  }

  @Override
  public long lastCopiedIndex() {
    long from = tables.terms().readHistory(TermHistory.NONE).newestTermStart();
    return Math.max(0, tables.log().highestIndex(from) - RESUME_OVERLAP);
  }

  /** Adds events. "Emptied" ones, whose payload retention has removed, go only to the log table. */
  @Override
  public void add(List<CopiedEvent> events) {
    for (var event : events) {
      if (event.opensTerm()) { // a new leader's first event, which belongs to no entity
        recordTermStart(event);
      }
    }
    try {
      tables
          .entityWriter()
          .write(
              events.stream()
                  .filter(event -> !event.opensTerm() && !event.isEmptied())
                  .map(LogRow::of)
                  .toList());
      tables.log().writeEach(events.stream().map(LogRow::of).toList());
    } catch (DriverException e) {
      throw new CopyFailedException(
          "Cassandra does not take events: "
              + CassandraSessions.rootMessage(e)
              + "; start the copy again to continue it");
    }
  }

  private void recordTermStart(CopiedEvent event) {
    var opened = TermOpened.read(event.sealed()); // this payload is not encrypted
    var at = Instant.ofEpochMilli(event.writtenAt());
    if (!tables.terms().recordStart(event.term(), event.index(), opened.node(), at, 0)) {
      throw new CopyFailedException("keyspace " + keyspace + " was taken by another process");
    }
  }

  @Override
  public EventSource asSource() {
    return new CassandraEventSource(tables, () -> {});
  }

  /** Opens the latest term of the copied events, so that the next leader takes a higher one. */
  @Override
  public void complete() {
    var terms = tables.terms();
    claimTerm(terms.readOpenTermSerial(), terms.readHistory(TermHistory.NONE).newestTerm());
  }

  @Override
  public void close() {
    onClose.run();
  }
}
