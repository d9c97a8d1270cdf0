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
 * <p>The hints are rows of {@code skep_log} in partitions below -2, because an existing keyspace
 * cannot be assumed to get new tables or columns. A hint has the row's position in {@code
 * log_index} and its size in {@code atomic_left}. A wrong or missing hint only affects page size.
 */
final class LargeRows {
  /** The highest partition number that holds hints. */
  static final long NOTES = -3;

  /** Most reads fit in a first page of this many rows, and so need no hints. */
  private static final int FIRST = 16;

  /** The number of positions whose hints are fetched in one query. */
  private static final int AHEAD = 1_024;

  private final CqlSession session;
  private final PreparedStatement insert;
  private final PreparedStatement select;

  /** The series that have returned a large page, so their hints are read before the first page. */
  private final Set<Series> known = ConcurrentHashMap.newKeySet();

  /**
   * A sequence of rows that is read in order.
   *
   * @param partition the partition that holds the hints for these rows
   * @param position the column by which the rows are ordered
   * @param content the column that may be large
   */
  record Series(long partition, String position, String content) {
    /** The partition of the log with this index. */
    static Series ofLog(long index) {
      return new Series(NOTES - index / LogTable.BUCKET, "log_index", "payload");
    }

    /** The events of an entity. */
    static Series ofEntity(String persistenceId) {
      var hash = UUID.nameUUIDFromBytes(persistenceId.getBytes(StandardCharsets.UTF_8));
      return new Series(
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
  void note(List<LogRow> rows) {
    var sent = new ArrayList<CompletionStage<?>>();
    for (var row : rows) {
      if (row.size() > PageSizes.LARGE) {
        sent.add(note(Series.ofLog(row.index()), row.index(), row));
        sent.add(note(Series.ofEntity(row.persistenceId()), row.sequenceNr(), row));
      }
    }
    Replies.awaitAll(sent);
  }

  private CompletionStage<?> note(Series series, long position, LogRow row) {
    return session.executeAsync(insert.bind(series.partition(), position, row.size()));
  }

  /** Lazily reads the rows of a query that starts at the given position. */
  Iterator<Row> read(BoundStatement query, Series series, long from) {
    var reading = new Reading(query, series);
    return Pages.stream(() -> reading.first(from), reading::after).iterator();
  }

  private final class Reading {
    private final BoundStatement query;
    private final Series series;
    private final NavigableMap<Long, Integer> noted = new TreeMap<>();
    private long notedUntil;
    private int largest;
    private @Nullable ByteBuffer rest;

    Reading(BoundStatement query, Series series) {
      this.query = query;
      this.series = series;
    }

    List<Row> first(long from) {
      return answer(known.contains(series) ? size(from) : FIRST);
    }

    List<Row> after(Row last) {
      return rest == null ? List.of() : answer(size(last.getLong(series.position()) + 1));
    }

    private int size(long from) {
      if (from + PageSizes.MOST > notedUntil) {
        notedUntil = from + AHEAD;
        noted.clear();
        for (var note : session.execute(select.bind(series.partition(), from, notedUntil))) {
          noted.put(note.getLong(0), note.getInt(1));
        }
        if (noted.isEmpty()) {
          known.remove(series);
        }
      }
      return PageSizes.next(from, noted, largest);
    }

    /** Fetches the next non-empty page; Cassandra may return an empty page although more follow. */
    private List<Row> answer(int size) {
      var rows = new ArrayList<Row>();
      do {
        ResultSet answer = session.execute(query.setPageSize(size).setPagingState(rest));
        rest = answer.getExecutionInfo().getPagingState();
        for (int left = answer.getAvailableWithoutFetching(); left > 0; left--) {
          rows.add(Objects.requireNonNull(answer.one()));
        }
      } while (rows.isEmpty() && rest != null);
      largest = rows.stream().mapToInt(this::bytes).max().orElse(0);
      if (rows.stream().mapToLong(this::bytes).sum() > LogTable.PAGE_BYTES) {
        known.add(series);
      }
      return rows;
    }

    private int bytes(Row row) {
      var content = row.getBytesUnsafe(series.content());
      return content == null ? 0 : content.remaining();
    }
  }
}
