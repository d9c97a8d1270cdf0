package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.skep.journal.TermOpened;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

/** Full table scans for checking or repairing the journal. A running manager never uses them. */
record KeyspaceScans(CqlSession session, String keyspace) {
  private static final int PAGE_SIZE = 200;

  /** The page size if there are large events, whose sizes the log notes in negative buckets. */
  private static final int SMALL_PAGE_SIZE = 16;

  /** The first index of the log's last partition (bucket), even if earlier ones are missing. */
  long lastBucketStart() {
    long last = 0;
    for (var row : scan("SELECT DISTINCT bucket FROM %s.skep_log")) {
      last = Math.max(last, row.getLong(0));
    }
    return last * LogTable.BUCKET_SIZE;
  }

  /** Passes every row of the per-entity table, valid or not, to the consumer, in any order. */
  void forEachEntityRow(Consumer<LogRow> consumer) {
    boolean hasLargeRows = false;
    for (var row : scan("SELECT DISTINCT bucket FROM %s.skep_log")) {
      hasLargeRows |= row.getLong(0) <= LargeRows.FIRST_HINT_PARTITION;
    }
    for (var row :
        scan(
            "SELECT persistence_id, sequence_nr, timestamp, writer_uuid, event_manifest, event FROM %s.messages",
            hasLargeRows ? SMALL_PAGE_SIZE : PAGE_SIZE)) {
      consumer.accept(
          EntityTable.toEntityRow(row)
              .toLogRow(Objects.requireNonNull(row.getString("persistence_id"))));
    }
  }

  /** Passes the consumer each Raft term's first event, rebuilt from the table of terms. */
  void forEachTermRow(Consumer<LogRow> consumer) {
    for (var row : scan("SELECT term, first_index, node, opened_at FROM %s.skep_terms")) {
      var node = row.getString("node");
      var time = row.getInstant("opened_at");
      if (node != null && time != null) {
        consumer.accept(
            LogRow.termOpened(
                row.getLong("first_index"),
                new TermOpened(row.getLong("term"), node),
                new UUID(0, 0),
                time.toEpochMilli()));
      }
    }
  }

  /** Whether the events of any entity are marked as deleted. */
  boolean hasDeletions() {
    return scan("SELECT persistence_id FROM %s.metadata LIMIT 1").one() != null;
  }

  /** Deletes all snapshots. Entities then recover from their events. */
  void deleteSnapshots() {
    var delete = session.prepare("DELETE FROM " + keyspace + ".snapshots WHERE persistence_id = ?");
    for (var row : scan("SELECT DISTINCT persistence_id FROM %s.snapshots")) {
      session.execute(delete.bind(Objects.requireNonNull(row.getString(0))));
    }
  }

  private ResultSet scan(String query) {
    return scan(query, PAGE_SIZE);
  }

  private ResultSet scan(String query, int pageSize) {
    return session.execute(
        SimpleStatement.newInstance(query.replace("%s", keyspace)).setPageSize(pageSize));
  }
}
