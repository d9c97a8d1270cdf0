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
 * Notes where the large rows are, and reads rows in answers of a few MiB with the help of that.
 *
 * <p>The notes are rows of {@code skep_log} in partitions below -2, as a keyspace cannot be assumed
 * to get new tables or columns. A note has the position in {@code log_index} and the bytes in
 * {@code atomic_left}. One that is wrong or missing only changes the size of an answer.
 */
final class LargeRows {
  /** The highest partition with notes. */
  static final long NOTES = -3;

  /** The rows of the first answer. Most reads end with it, and so need no notes. */
  private static final int FIRST = 16;

  /** For how many positions the notes are read at once. */
  private static final int AHEAD = 1_024;

  private final CqlSession session;
  private final PreparedStatement insert;
  private final PreparedStatement select;

  /** The series whose notes are read before the first answer, as they have had a large answer. */
  private final Set<Series> known = ConcurrentHashMap.newKeySet();

  /**
   * Rows that are read in order.
   *
   * @param partition where their notes are
   * @param position the column by which they are ordered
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

  /** Notes the large ones of these rows; must precede their write to the log. */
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

  /** Reads the rows of a query that starts at a position, only as far as they are asked for. */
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

    /** An answer may be empty although more follow. */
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
