package io.skep.audit.trail;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** A group of the audit trail's Cassandra tables that share one progress row. */
final class TrailTables {
  /** Events per partition of {@code audit_log}; keeps a partition below 100,000 values. */
  static final long EVENTS_PER_PARTITION = 5_000;

  private static final String PROGRESS_KEY = "swarm";
  private static final DateTimeFormatter MONTH =
      DateTimeFormatter.ofPattern("uuuu-MM").withZone(ZoneOffset.UTC);
  private static final List<String> COLUMNS =
      List.of(
          "log_index",
          "time",
          "kind",
          "id",
          "name",
          "principal",
          "request",
          "type",
          "summary",
          "event");

  /** The index of the last event in the tables, and when it was written to the event log. */
  record Progress(long index, Instant writtenAt) {}

  /** The insert for one table, and a function that binds that table's extra columns. */
  private record Insert(
      PreparedStatement statement,
      BiFunction<BoundStatementBuilder, TrailRow, BoundStatementBuilder> bindExtraColumns) {}

  private final CqlSession session;
  private final String progressTable;
  private final List<Insert> inserts;
  private final PreparedStatement insertProgress;

  private TrailTables(CqlSession session, String progressTable, Insert... inserts) {
    this.session = session;
    this.progressTable = progressTable;
    this.inserts = List.of(inserts);
    this.insertProgress =
        session.prepare(
            "INSERT INTO %s (trail, log_index, written_at) VALUES (?, ?, ?)"
                .formatted(progressTable));
  }

  /** The table {@code audit_log}, whose partitions (column {@code part}) have a bounded size. */
  static TrailTables bounded(CqlSession session, String keyspace) {
    return new TrailTables(
        session,
        keyspace + ".audit_log_progress",
        new Insert(
            prepareInsert(session, keyspace + ".audit_log", "part", "day", "month"),
            (bound, row) ->
                bindMonth(bindDay(bound, row), row)
                    .setLong("part", row.index() / EVENTS_PER_PARTITION)));
  }

  /** The tables with unbounded partitions: by object, by principal and month, and by day. */
  static TrailTables unbounded(CqlSession session, String keyspace) {
    return new TrailTables(
        session,
        keyspace + ".audit_progress",
        new Insert(prepareInsert(session, keyspace + ".audit_by_object"), (bound, row) -> bound),
        new Insert(
            prepareInsert(session, keyspace + ".audit_by_principal", "month"),
            TrailTables::bindMonth),
        new Insert(
            prepareInsert(session, keyspace + ".audit_by_day", "day"), TrailTables::bindDay));
  }

  private static BoundStatementBuilder bindMonth(BoundStatementBuilder bound, TrailRow row) {
    return bound.setString("month", MONTH.format(row.time()));
  }

  private static BoundStatementBuilder bindDay(BoundStatementBuilder bound, TrailRow row) {
    return bound.setLocalDate("day", LocalDate.ofInstant(row.time(), ZoneOffset.UTC));
  }

  private static PreparedStatement prepareInsert(
      CqlSession session, String table, String... extraColumns) {
    List<String> columns = Stream.concat(Stream.of(extraColumns), COLUMNS.stream()).toList();
    return session.prepare(
        "INSERT INTO %s (%s) VALUES (:%s) USING TTL :ttl"
            .formatted(table, String.join(", ", columns), String.join(", :", columns)));
  }

  Optional<Progress> readProgress() {
    Row row =
        session
            .execute(
                "SELECT log_index, written_at FROM %s WHERE trail = '%s'"
                    .formatted(progressTable, PROGRESS_KEY))
            .one();
    Instant writtenAt = row == null ? null : row.getInstant("written_at");
    return row == null || writtenAt == null
        ? Optional.empty()
        : Optional.of(new Progress(row.getLong("log_index"), writtenAt));
  }

  CompletionStage<AsyncResultSet> storeProgress(Progress reached) {
    return session.executeAsync(
        insertProgress.bind(PROGRESS_KEY, reached.index(), reached.writtenAt()));
  }

  /** Writes a row to all tables; idempotent. An empty TTL means the table's default. */
  Stream<CompletionStage<AsyncResultSet>> write(TrailRow row, OptionalInt ttlSeconds) {
    return inserts.stream()
        .map(
            insert ->
                insert.bindExtraColumns().apply(bind(insert.statement(), row, ttlSeconds), row))
        .map(statement -> session.executeAsync(statement.build()));
  }

  private static BoundStatementBuilder bind(
      PreparedStatement statement, TrailRow row, OptionalInt ttlSeconds) {
    BoundStatementBuilder bound =
        statement
            .boundStatementBuilder()
            .setLong("log_index", row.index())
            .setInstant("time", row.time())
            .setString("kind", row.kind())
            .setString("id", row.id())
            .setString("name", row.name())
            .setString("principal", row.principal())
            .setString("request", row.request())
            .setString("type", row.type())
            .setString("summary", row.summary())
            .setString("event", row.event());
    return ttlSeconds.isPresent() ? bound.setInt("ttl", ttlSeconds.getAsInt()) : bound;
  }
}
