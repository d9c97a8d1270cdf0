package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.skep.journal.Pages;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records size hints for large rows, and uses them to read rows in pages of a few MiB.
 *
 * <p>The hints are rows of the event table {@code skep_log} in partitions below -2, because an
 * existing keyspace cannot be assumed to get new tables or columns. They reuse its columns: {@code
 * log_index} for the row's position, {@code atomic_left} for its size. A wrong or missing hint only
 * affects page size.
 */
final class LargeRows {
  /** The highest partition number that holds hints. */
  static final long FIRST_HINT_PARTITION = -3;

  /** Most reads fit in a first page of this many rows, and so need no hints. */
  private static final int FIRST_PAGE_ROWS = 16;

  /** The number of positions whose hints are fetched in one query. */
  private static final int HINT_READ_AHEAD = 1_024;

  private final CqlSession session;
  private final PreparedStatement insert;
  private final PreparedStatement select;

  /** The sequences that have returned a large page; their hints are read before the first page. */
  private final Set<RowSequence> largeSequences = ConcurrentHashMap.newKeySet();

  /**
   * A sequence of rows that is read in the order of {@code positionColumn}. Its hints are in {@code
   * partition}, and {@code contentColumn} is the column that may be large.
   */
  record RowSequence(long partition, String positionColumn, String contentColumn) {
    static RowSequence ofLog(long index) {
      return new RowSequence(
          FIRST_HINT_PARTITION - index / LogTable.BUCKET_SIZE, "log_index", "payload");
    }

    static RowSequence ofEntity(String persistenceId) {
      var hash = UUID.nameUUIDFromBytes(persistenceId.getBytes(StandardCharsets.UTF_8));
      return new RowSequence(
          // far below the partitions of the log's hints
          Long.MIN_VALUE + (hash.getMostSignificantBits() >>> 2), "sequence_nr", "event");
    }
  }

  LargeRows(CqlSession session, String keyspace) {
    this.session = session;
    var table = keyspace + ".skep_log";
    this.insert =
        session.prepare(
            "INSERT INTO " + table + " (bucket, log_index, term, atomic_left) VALUES (?, ?, 0, ?)");
    this.select =
        session.prepare(
            "SELECT log_index, atomic_left FROM "
                + table
                + " WHERE bucket = ? AND log_index >= ? AND log_index < ?");
  }

  /** Writes hints for the large rows among these; must be called before they go to the log. */
  void writeSizeHints(List<LogRow> rows) {
    var sent = new ArrayList<CompletionStage<?>>();
    for (var row : rows) {
      if (row.size() > PageSizes.LARGE_ROW_BYTES) {
        sent.add(writeHint(RowSequence.ofLog(row.index()), row.index(), row));
        sent.add(writeHint(RowSequence.ofEntity(row.persistenceId()), row.sequenceNr(), row));
      }
    }
    Replies.awaitAll(sent);
  }

  private CompletionStage<?> writeHint(RowSequence sequence, long position, LogRow row) {
    return session.executeAsync(insert.bind(sequence.partition(), position, row.size()));
  }

  /** Lazily reads the rows of a query that starts at the given position. */
  Iterator<Row> read(BoundStatement query, RowSequence sequence, long from) {
    var pagedRead = new PagedRead(query, sequence);
    return Pages.stream(() -> pagedRead.firstPage(from), pagedRead::pageAfter).iterator();
  }

  private final class PagedRead {
    private final BoundStatement query;
    private final RowSequence sequence;
    private final NavigableMap<Long, Integer> hints = new TreeMap<>();
    private long hintsEnd;
    private int maxRowBytes;
    private @Nullable ByteBuffer pagingState;

    PagedRead(BoundStatement query, RowSequence sequence) {
      this.query = query;
      this.sequence = sequence;
    }

    List<Row> firstPage(long from) {
      return fetchPage(largeSequences.contains(sequence) ? pageSize(from) : FIRST_PAGE_ROWS);
    }

    List<Row> pageAfter(Row last) {
      return pagingState == null
          ? List.of()
          : fetchPage(pageSize(last.getLong(sequence.positionColumn()) + 1));
    }

    private int pageSize(long from) {
      if (from + PageSizes.MAX_PAGE_ROWS > hintsEnd) {
        hintsEnd = from + HINT_READ_AHEAD;
        hints.clear();
        for (var hint : session.execute(select.bind(sequence.partition(), from, hintsEnd))) {
          hints.put(hint.getLong(0), hint.getInt(1));
        }
        if (hints.isEmpty()) {
          largeSequences.remove(sequence);
        }
      }
      return PageSizes.next(from, hints, maxRowBytes);
    }

    /** Fetches the next non-empty page; Cassandra may return an empty page although more follow. */
    private List<Row> fetchPage(int size) {
      var rows = new ArrayList<Row>();
      do {
        ResultSet result = session.execute(query.setPageSize(size).setPagingState(pagingState));
        pagingState = result.getExecutionInfo().getPagingState();
        for (int left = result.getAvailableWithoutFetching(); left > 0; left--) {
          rows.add(Objects.requireNonNull(result.one()));
        }
      } while (rows.isEmpty() && pagingState != null);
      maxRowBytes = rows.stream().mapToInt(this::bytes).max().orElse(0);
      if (rows.stream().mapToLong(this::bytes).sum() > LogTable.PAGE_BYTES) {
        largeSequences.add(sequence);
      }
      return rows;
    }

    private int bytes(Row row) {
      var content = row.getBytesUnsafe(sequence.contentColumn());
      return content == null ? 0 : content.remaining();
    }
  }
}
