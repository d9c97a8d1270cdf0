package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchableStatement;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * The table {@code skep_log}, which holds all events by index and leader's term, partitioned into
 * buckets of consecutive indexes. Calls block and throw the driver's exceptions.
 */
final class LogTable {
  static final long BUCKET_SIZE = 10_000;

  /** The number of indexes that are read at once. */
  static final int PAGE_SIZE = 1_000;

  /** A page ends after this many bytes, so that large events do not fill the heap. */
  static final long PAGE_BYTES = 4 << 20;

  /** The log is taken to have ended after this many consecutive empty partitions. */
  private static final int MAX_EMPTY_BUCKETS = 3;

  private final CqlSession session;
  private final LargeRows largeRows; // sizes of large rows, to keep read pages small
  private final PreparedStatement insert;
  private final PreparedStatement select;
  private final PreparedStatement selectKeys;
  private final PreparedStatement insertProbe;
  private final PreparedStatement exists;
  private final PreparedStatement selectHighest;

  LogTable(CqlSession session, String keyspace, LargeRows largeRows) {
    this.session = session;
    this.largeRows = largeRows;
    this.insert =
        session.prepare(
            "INSERT INTO "
                + keyspace
                + ".skep_log (bucket, log_index, term, atomic_left, written_at, persistence_id,"
                + " sequence_nr, writer, adapter_manifest, ser_id, ser_manifest, payload)"
                + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)");
    // An index may have rows of several terms, so reads are bounded by index, never by LIMIT.
    var range =
        " FROM " + keyspace + ".skep_log WHERE bucket = ? AND log_index >= ? AND log_index <= ?";
    this.select = session.prepare("SELECT *" + range);
    this.selectKeys = session.prepare("SELECT log_index, term" + range);
    this.insertProbe =
        session.prepare(
            "INSERT INTO "
                + keyspace
                + ".skep_log (bucket, log_index, term, payload) VALUES (-2, 0, 0, ?) USING TTL 1");
    this.exists =
        session.prepare(
            "SELECT term FROM "
                + keyspace
                + ".skep_log WHERE bucket = ? AND log_index = ? AND term = ?");
    this.selectHighest =
        session.prepare(
            "SELECT log_index FROM "
                + keyspace
                + ".skep_log WHERE bucket = ? ORDER BY log_index DESC LIMIT 1");
  }

  /** Writes rows, atomically within each partition. Writing the same rows again has no effect. */
  void write(List<LogRow> rows) {
    largeRows.writeSizeHints(rows);
    var statements = new ArrayList<BatchableStatement<?>>();
    long bucket = -1;
    for (var row : rows) {
      if (row.index() / BUCKET_SIZE != bucket) {
        execute(statements);
        bucket = row.index() / BUCKET_SIZE;
      }
      statements.add(statement(row));
    }
    execute(statements);
  }

  /** Writes rows concurrently and one by one, so they may be of any total size. */
  void writeEach(List<LogRow> rows) {
    largeRows.writeSizeHints(rows);
    Replies.awaitAll(
        rows.stream().map(row -> session.executeAsync((Statement<?>) statement(row))).toList());
  }

  /** Reads an inclusive index range, sorted by index and term; includes deposed leaders' rows. */
  List<LogRow> readRange(long from, long to) {
    var rows = new ArrayList<LogRow>();
    rows(from, to).forEachRemaining(rows::add);
    return rows;
  }

  /** Like {@link #readRange}, but lazy. */
  Iterator<LogRow> rows(long from, long to) {
    return range(
        from,
        to,
        first ->
            largeRows.read(
                select.bind(first / BUCKET_SIZE, first, to),
                LargeRows.RowSequence.ofLog(first),
                first),
        LogTable::row);
  }

  /** Reads {@code count} indexes, or fewer if they are large. Never splits an atomic write. */
  List<LogRow> page(long after, int count) {
    var rows = new ArrayList<LogRow>();
    long bytes = 0;
    for (var iterator = rows(after + 1, after + count); iterator.hasNext(); ) {
      var row = iterator.next();
      if (bytes > PAGE_BYTES && row.index() > rows.getLast().index()) {
        break;
      }
      rows.add(row);
      bytes += row.size();
    }
    long to = rows.isEmpty() ? after : rows.getLast().index();
    int remaining =
        rows.stream()
            .filter(row -> row.index() == to)
            .mapToInt(LogRow::remainingInWrite)
            .max()
            .orElse(0);
    if (remaining > 0 && (to == after + count || bytes > PAGE_BYTES)) {
      rows.addAll(readRange(to + 1, to + remaining));
    }
    return rows;
  }

  /** Like {@link #readRange}, but lazy, and reads only the keys. */
  Iterator<LogRowPosition> positions(long from, long to) {
    return range(
        from,
        to,
        first ->
            session
                .execute(selectKeys.bind(first / BUCKET_SIZE, first, to).setPageSize(PAGE_SIZE + 1))
                .iterator(),
        row -> new LogRowPosition(row.getLong(0), row.getLong(1)));
  }

  /** Writes a dummy row outside the log, to test whether this size is accepted. Expires in 1 s. */
  void probeSize(int bytes) {
    session.execute(insertProbe.bind(ByteBuffer.allocate(bytes)));
  }

  CompletionStage<Boolean> existsAsync(LogRowPosition position) {
    return session
        .executeAsync(
            exists.bind(position.index() / BUCKET_SIZE, position.index(), position.term()))
        .thenApply(rows -> rows.one() != null);
  }

  /** The highest index of any row, including deposed leaders' rows; at least {@code from}. */
  long highestIndex(long from) {
    long found = from;
    for (long bucket = from / BUCKET_SIZE;
        bucket <= found / BUCKET_SIZE + MAX_EMPTY_BUCKETS;
        bucket++) {
      var row = session.execute(selectHighest.bind(bucket)).one();
      if (row != null) {
        found = Math.max(found, row.getLong(0));
      }
    }
    return found;
  }

  /** Iterates across partitions; {@code partition} reads from an index to its partition's end. */
  private static <T> Iterator<T> range(
      long from, long to, LongFunction<Iterator<Row>> partition, Function<Row, T> mapper) {
    return new Iterator<>() {
      private long next = from;
      private Iterator<Row> rows = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        while (!rows.hasNext() && next <= to) {
          rows = partition.apply(next);
          next = (next / BUCKET_SIZE + 1) * BUCKET_SIZE;
        }
        return rows.hasNext();
      }

      @Override
      public T next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return mapper.apply(rows.next());
      }
    };
  }

  private void execute(List<BatchableStatement<?>> statements) {
    if (statements.size() == 1) {
      session.execute(statements.getFirst());
    } else if (!statements.isEmpty()) {
      // The batch has a single partition, so it is atomic without a batch log.
      session.execute(BatchStatement.newInstance(DefaultBatchType.UNLOGGED, statements));
    }
    statements.clear();
  }

  private BatchableStatement<?> statement(LogRow row) {
    var payload = row.payload();
    return insert.bind(
        row.index() / BUCKET_SIZE,
        row.index(),
        row.term(),
        row.remainingInWrite(),
        Instant.ofEpochMilli(row.writtenAt()),
        row.persistenceId(),
        row.sequenceNr(),
        row.writer(),
        row.adapterManifest(),
        payload.serializerId(),
        payload.manifest(),
        ByteBuffer.wrap(payload.bytes()));
  }

  private static LogRow row(Row row) {
    return new LogRow(
        row.getLong("log_index"),
        row.getLong("term"),
        row.getInt("atomic_left"),
        Objects.requireNonNull(row.getInstant("written_at")).toEpochMilli(),
        text(row, "persistence_id"),
        row.getLong("sequence_nr"),
        text(row, "writer"),
        text(row, "adapter_manifest"),
        new EncryptedBlob(
            row.getInt("ser_id"),
            text(row, "ser_manifest"),
            ByteUtils.getArray(Objects.requireNonNull(row.getByteBuffer("payload")))));
  }

  private static String text(Row row, String column) {
    return Objects.requireNonNullElse(row.getString(column), "");
  }
}
