package io.skep.journal.cassandra;

import io.skep.journal.PayloadCipher;
import io.skep.journal.TermOpened;
import io.skep.journal.copy.CopyFailedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Restores rows that Cassandra has lost, from any remaining copy. It only adds rows, so it can run
 * alongside managers and be repeated. Payloads that retention has removed ("emptied") stay removed.
 */
final class LogRefill {
  private static final int BATCH_ROWS = 256;
  private static final int BATCH_BYTES = 1 << 19;

  private final Tables tables;
  private final KeyspaceScans scans;
  private final PayloadCipher cipher;

  /** A source of copies of committed rows, in any order. Can be read several times. */
  interface Copies {
    void each(Consumer<LogRow> taken);
  }

  LogRefill(Tables tables, KeyspaceScans scans, PayloadCipher cipher) {
    this.tables = tables;
    this.scans = scans;
    this.cipher = cipher;
  }

  /**
   * Restores the missing events and returns their number.
   *
   * @param seen the newest event that this manager has seen
   * @param copies the sources, in order of preference
   */
  long run(LogPlace seen, List<Copies> copies) {
    Copies log =
        taken ->
            tables.log().rows(1, tables.log().highest(scans.lastBucket())).forEachRemaining(taken);
    recordTerms(Stream.concat(copies.stream(), Stream.of(log)).toList());
    var survey = LogSurvey.of(tables, scans, seen);
    // The keyspace's other tables may also have events that were never committed.
    Copies others =
        taken -> {
          Consumer<LogRow> written =
              row -> {
                if (row.index() <= survey.end()) {
                  taken.accept(row);
                }
              };
          scans.entityRows(written);
          scans.termRows(written);
        };
    return refillLog(survey, Stream.concat(copies.stream(), Stream.of(others)).toList())
        + refillEntities(survey);
  }

  /** Restores missing terms from their first events, unless a later term has replaced them. */
  private void recordTerms(List<Copies> copies) {
    var known = tables.terms().since(TermHistory.NONE);
    var lost = new TreeMap<Long, LogRow>();
    for (var copy : copies) {
      copy.each(
          row -> {
            if (row.isOwn() && !known.has(row.term()) && row.index() <= known.endOf(row.term())) {
              lost.putIfAbsent(row.term(), row);
            }
          });
    }
    if (lost.isEmpty()) {
      return;
    }
    var open = tables.terms().agreed();
    long term = Math.max(open.term(), lost.lastKey());
    requireUndisturbed(
        term == open.term()
            || tables
                .terms()
                .take(
                    open, term, UUID.randomUUID(), open.election(), new KeyCheck(cipher).create()));
    for (var row : lost.values()) {
      var node = TermOpened.read(row.payload().bytes()).node();
      requireUndisturbed(
          tables
              .terms()
              .record(row.term(), row.index(), node, Instant.ofEpochMilli(row.writtenAt()), term));
    }
  }

  static void requireUndisturbed(boolean applied) {
    if (!applied) {
      throw new CopyFailedException("a manager has opened a term meanwhile; run the command again");
    }
  }

  /** Restores log rows up to a gap that cannot be filled, as later rows would not be contiguous. */
  private long refillLog(LogSurvey survey, List<Copies> copies) {
    var available = (BitSet) survey.present().clone();
    var emptied = new BitSet();
    for (var copy : copies) {
      copy.each(
          row -> {
            if (LogSurvey.mark(available, row, survey.terms()) && row.isEmptied()) {
              emptied.set(LogSurvey.bit(row.index()));
            }
          });
    }
    boolean hasDeletions = scans.hasDeletions();
    int stop = Math.max(available.nextClearBit(1), survey.present().length());
    var done = (BitSet) survey.present().clone();
    var waiting = new Waiting(true);
    for (var copy : copies) {
      copy.each(
          row -> {
            if (row.index() < stop
                && !done.get(LogSurvey.bit(row.index()))
                && LogSurvey.mark(done, row, survey.terms())) {
              boolean removed =
                  emptied.get(LogSurvey.bit(row.index())) || (hasDeletions && isDeleted(row));
              waiting.add(removed && !row.isEmptied() ? Sealing.emptied(cipher, row) : row);
            }
          });
    }
    waiting.write();
    return done.cardinality() - (long) survey.present().cardinality();
  }

  /** Whether history retention has deleted the event since the copy was made. */
  private boolean isDeleted(LogRow row) {
    return !row.isOwn() && tables.entities().deletedTo(row.persistenceId()) >= row.sequenceNr();
  }

  private long refillEntities(LogSurvey survey) {
    var lacking = survey.notInEntities();
    var waiting = new Waiting(false);
    if (!lacking.isEmpty()) {
      tables
          .log()
          .rows(lacking.nextSetBit(0), lacking.length() - 1L)
          .forEachRemaining(
              row -> {
                if (lacking.get(LogSurvey.bit(row.index()))
                    && survey.terms().counts(row.term(), row.index())) {
                  waiting.add(row);
                }
              });
    }
    waiting.write();
    return lacking.cardinality();
  }

  /** Buffers rows and writes them in batches: first to the per-entity table, as a commit does. */
  private final class Waiting {
    private final List<LogRow> rows = new ArrayList<>();
    private final boolean toLog;
    private long bytes;

    Waiting(boolean toLog) {
      this.toLog = toLog;
    }

    void add(LogRow row) {
      if (rows.size() == BATCH_ROWS || bytes + row.size() > BATCH_BYTES) {
        write();
      }
      rows.add(row);
      bytes += row.size();
    }

    void write() {
      tables
          .entityRows()
          .write(rows.stream().filter(row -> !row.isOwn() && !(toLog && row.isEmptied())).toList());
      if (toLog) {
        tables.log().write(rows.stream().sorted(Comparator.comparingLong(LogRow::index)).toList());
      }
      rows.clear();
      bytes = 0;
    }
  }
}
