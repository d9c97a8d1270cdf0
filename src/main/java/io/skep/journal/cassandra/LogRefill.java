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
 *
 * <p>Each event is in the log table and in a per-entity table. Each leader's term begins with a
 * marker event, which is in the term table instead of the per-entity table.
 */
final class LogRefill {
  private static final int BATCH_ROWS = 256;
  private static final int BATCH_BYTES = 1 << 19;

  private final Tables tables;
  private final KeyspaceScans scans;
  private final PayloadCipher cipher;

  /** A source of copies of committed rows, in any order. Can be read several times. */
  interface RowSource {
    void forEach(Consumer<LogRow> consumer);
  }

  LogRefill(Tables tables, KeyspaceScans scans, PayloadCipher cipher) {
    this.tables = tables;
    this.scans = scans;
    this.cipher = cipher;
  }

  /**
   * Restores the missing events from the sources, which are in order of preference, and returns
   * their number. {@code lastSeen} is the newest event that this manager has seen.
   */
  long run(LogRowPosition lastSeen, List<RowSource> sources) {
    RowSource log =
        consumer ->
            tables
                .log()
                .rows(1, tables.log().highestIndex(scans.lastBucketStart()))
                .forEachRemaining(consumer);
    recordTerms(Stream.concat(sources.stream(), Stream.of(log)).toList());
    var inventory = LogInventory.scan(tables, scans, lastSeen);
    // The keyspace's other tables may also have events that were never committed.
    RowSource otherTables =
        consumer -> {
          Consumer<LogRow> upToEnd =
              row -> {
                if (row.index() <= inventory.end()) {
                  consumer.accept(row);
                }
              };
          scans.forEachEntityRow(upToEnd);
          scans.forEachTermRow(upToEnd);
        };
    return refillLog(inventory, Stream.concat(sources.stream(), Stream.of(otherTables)).toList())
        + refillEntities(inventory);
  }

  /** Restores missing terms from their marker events, unless a later term has replaced them. */
  private void recordTerms(List<RowSource> sources) {
    var known = tables.terms().readHistory(TermHistory.NONE);
    var lost = new TreeMap<Long, LogRow>();
    for (var source : sources) {
      source.forEach(
          row -> {
            if (row.isTermMarker()
                && !known.has(row.term())
                && row.index() <= known.lastIndexOf(row.term())) {
              lost.putIfAbsent(row.term(), row);
            }
          });
    }
    if (lost.isEmpty()) {
      return;
    }
    var openTerm = tables.terms().readOpenTermSerial();
    long term = Math.max(openTerm.term(), lost.lastKey());
    requireApplied(
        term == openTerm.term()
            || tables
                .terms()
                .claim(
                    openTerm,
                    term,
                    UUID.randomUUID(),
                    openTerm.election(),
                    new KeyCheck(cipher).create()));
    for (var row : lost.values()) {
      var node = TermOpened.read(row.payload().bytes()).node();
      requireApplied(
          tables
              .terms()
              .recordStart(
                  row.term(), row.index(), node, Instant.ofEpochMilli(row.writtenAt()), term));
    }
  }

  static void requireApplied(boolean applied) { // the result of a compare-and-set
    if (!applied) {
      throw new CopyFailedException("a manager has opened a term meanwhile; run the command again");
    }
  }

  /** Restores log rows up to a gap that cannot be filled, as later rows would not be contiguous. */
  private long refillLog(LogInventory inventory, List<RowSource> sources) {
    var available = (BitSet) inventory.present().clone(); // indexes that have a valid row
    var emptied = new BitSet();
    for (var source : sources) {
      source.forEach(
          row -> {
            if (LogInventory.markIfValid(available, row, inventory.terms()) && row.isEmptied()) {
              emptied.set(LogInventory.bit(row.index()));
            }
          });
    }
    boolean hasDeletions = scans.hasDeletions();
    int endExclusive = Math.max(available.nextClearBit(1), inventory.present().length());
    var restored = (BitSet) inventory.present().clone();
    var buffer = new RowBuffer(true);
    for (var source : sources) {
      source.forEach(
          row -> {
            if (row.index() < endExclusive
                && !restored.get(LogInventory.bit(row.index()))
                && LogInventory.markIfValid(restored, row, inventory.terms())) {
              boolean removed =
                  emptied.get(LogInventory.bit(row.index())) || (hasDeletions && isDeleted(row));
              buffer.add(removed && !row.isEmptied() ? PayloadEncryptor.emptied(cipher, row) : row);
            }
          });
    }
    buffer.flush();
    return restored.cardinality() - (long) inventory.present().cardinality();
  }

  /** Whether history retention has deleted the event since the copy was made. */
  private boolean isDeleted(LogRow row) {
    return !row.isTermMarker()
        && tables.entities().deletedTo(row.persistenceId()) >= row.sequenceNr();
  }

  private long refillEntities(LogInventory inventory) {
    var missing = inventory.notInEntities();
    var buffer = new RowBuffer(false);
    if (!missing.isEmpty()) {
      tables
          .log()
          .rows(missing.nextSetBit(0), missing.length() - 1L)
          .forEachRemaining(
              row -> {
                if (missing.get(LogInventory.bit(row.index()))
                    && inventory.terms().isValid(row.term(), row.index())) {
                  buffer.add(row);
                }
              });
    }
    buffer.flush();
    return missing.cardinality();
  }

  /** Buffers rows and writes them in batches: first to the per-entity table, as a commit does. */
  private final class RowBuffer {
    private final List<LogRow> rows = new ArrayList<>();
    private final boolean toLog;
    private long bytes;

    RowBuffer(boolean toLog) {
      this.toLog = toLog;
    }

    void add(LogRow row) {
      if (rows.size() == BATCH_ROWS || bytes + row.size() > BATCH_BYTES) {
        flush();
      }
      rows.add(row);
      bytes += row.size();
    }

    void flush() {
      tables
          .entityWriter()
          .write(
              rows.stream()
                  .filter(row -> !row.isTermMarker() && !(toLog && row.isEmptied()))
                  .toList());
      if (toLog) {
        tables.log().write(rows.stream().sorted(Comparator.comparingLong(LogRow::index)).toList());
      }
      rows.clear();
      bytes = 0;
    }
  }
}
