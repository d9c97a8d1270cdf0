package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import java.util.List;
import java.util.Objects;

/**
 * Managers' reports of events that Cassandra has lost, so that a leader that has seen fewer events
 * does not continue the log. Stored in a separate partition of {@code skep_log}, because a
 * keyspace's tables never change after its creation. Calls block and throw the driver's exceptions.
 */
final class LossReports {
  private static final long BUCKET = -1; // the partition key

  private final CqlSession session;
  private final PreparedStatement insert;
  private final PreparedStatement select;
  private final PreparedStatement delete;

  record Report(LostRows loss, String reporter) {}

  LossReports(CqlSession session, String keyspace) {
    var table = keyspace + ".skep_log";
    var where = " WHERE bucket = " + BUCKET;
    this.session = session;
    // Reuses the log's columns: log_index and sequence_nr hold the last and first lost position,
    // and writer holds the reporter.
    this.insert =
        session.prepare(
            "INSERT INTO "
                + table
                + " (bucket, log_index, term, sequence_nr, persistence_id, writer, written_at) VALUES ("
                + BUCKET
                + ", ?, ?, ?, ?, ?, toTimestamp(now()))");
    this.select =
        session.prepare(
            "SELECT persistence_id, sequence_nr, log_index, term, writer FROM " + table + where);
    this.delete =
        session.prepare("DELETE FROM " + table + where + " AND log_index = ? AND term = ?");
  }

  void add(Report report) {
    var loss = report.loss();
    session.execute(
        insert.bind(loss.to(), loss.term(), loss.from(), loss.entity(), report.reporter()));
  }

  List<Report> all() {
    return session.execute(select.bind()).map(LossReports::report).all();
  }

  void remove(Report report) {
    session.execute(delete.bind(report.loss().to(), report.loss().term()));
  }

  private static Report report(Row row) {
    return new Report(
        new LostRows(
            Objects.requireNonNullElse(row.getString(0), ""),
            row.getLong(1),
            row.getLong(2),
            row.getLong(3)),
        Objects.requireNonNullElse(row.getString(4), ""));
  }
}
