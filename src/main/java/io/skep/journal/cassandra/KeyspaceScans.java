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
  private static final int PAGE = 200;

  /** The page size for events if the keyspace has any {@link LargeRows}. */
  private static final int SHORT_PAGE = 16;

  /** The first index of the log's last partition, even if partitions before it are missing. */
  long lastBucket() {
    long last = 0;
    for (var row : all("SELECT DISTINCT bucket FROM %s.skep_log")) {
      last = Math.max(last, row.getLong(0));
    }
    return last * LogTable.BUCKET;
  }

  /** Passes every row of the per-entity table, valid or not, to the consumer, in any order. */
  void entityRows(Consumer<LogRow> taken) {
    boolean large = false;
    for (var row : all("SELECT DISTINCT bucket FROM %s.skep_log")) {
      large |= row.getLong(0) <= LargeRows.NOTES;
    }
    for (var row :
        all(
            "SELECT persistence_id, sequence_nr, timestamp, writer_uuid, event_manifest, event FROM %s.messages",
            large ? SHORT_PAGE : PAGE)) {
      taken.accept(
          EntityTable.stored(row).inLog(Objects.requireNonNull(row.getString("persistence_id"))));
    }
  }

  /** Passes the consumer each recorded term's first event, rebuilt from the table of terms. */
  void termRows(Consumer<LogRow> taken) {
    for (var row : all("SELECT term, first_index, node, opened_at FROM %s.skep_terms")) {
      var node = row.getString("node");
      var time = row.getInstant("opened_at");
      if (node != null && time != null) {
        taken.accept(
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
    return all("SELECT persistence_id FROM %s.metadata LIMIT 1").one() != null;
  }

  /** Deletes all snapshots. Entities then recover from their events. */
  void deleteSnapshots() {
    var delete = session.prepare("DELETE FROM " + keyspace + ".snapshots WHERE persistence_id = ?");
    for (var row : all("SELECT DISTINCT persistence_id FROM %s.snapshots")) {
      session.execute(delete.bind(Objects.requireNonNull(row.getString(0))));
    }
  }

  private ResultSet all(String query) {
    return all(query, PAGE);
  }

  private ResultSet all(String query, int page) {
    return session.execute(
        SimpleStatement.newInstance(query.replace("%s", keyspace)).setPageSize(page));
  }
}
