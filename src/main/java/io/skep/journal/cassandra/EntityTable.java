package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Reads the events of an entity from the tables of pekko-persistence-cassandra.
 *
 * <p>The plugin's own reader cannot be used: it stops at the first gap, and takes the first row if
 * a deposed leader left a second one for a sequence number. Here an event's term and log index
 * decide which row is valid. Calls block and throw the driver's exceptions.
 */
final class EntityTable {
  private final CqlSession session;
  private final LargeRows large;
  private final long partitionSize;
  private final PreparedStatement forward;
  private final PreparedStatement deletedTo;
  private final PreparedStatement hide;
  private final PreparedStatement remove;

  /**
   * @param partitionSize the plugin's {@code target-partition-size}
   */
  EntityTable(CqlSession session, String keyspace, long partitionSize, LargeRows large) {
    this.session = session;
    this.large = large;
    this.partitionSize = partitionSize;
    var one = " FROM " + keyspace + ".messages WHERE persistence_id = ? AND partition_nr = ?";
    this.forward =
        session.prepare(
            "SELECT sequence_nr, timestamp, writer_uuid, event_manifest, event"
                + one
                + " AND sequence_nr >= ? AND sequence_nr <= ?");
    this.deletedTo =
        session.prepare(
            "SELECT deleted_to FROM " + keyspace + ".metadata WHERE persistence_id = ?");
    this.hide =
        session.prepare(
            "INSERT INTO " + keyspace + ".metadata (persistence_id, deleted_to) VALUES (?, ?)");
    this.remove =
        session.prepare(
            "DELETE FROM "
                + keyspace
                + ".messages WHERE persistence_id = ? AND partition_nr = ?"
                + " AND sequence_nr >= 0 AND sequence_nr <= ?");
  }

  /** An event as stored by the plugin. */
  record Stored(
      long sequenceNr, long writtenAt, String writer, String adapterManifest, SealedEvent event) {

    LogRow inLog(String persistenceId) {
      return new LogRow(
          event.index(),
          event.term(),
          0,
          writtenAt,
          persistenceId,
          sequenceNr,
          writer,
          adapterManifest,
          event.payload());
    }
  }

  /**
   * The sequence number up to which events are deleted, so that recovery ignores them; 0 for none.
   */
  long deletedTo(String persistenceId) {
    var row = session.execute(deletedTo.bind(persistenceId)).one();
    return row == null ? 0 : row.getLong("deleted_to");
  }

  /** Deletes an entity's events up to a sequence number. They remain in the log. */
  void delete(String persistenceId, long to) {
    long before = deletedTo(persistenceId);
    if (to > before) {
      session.execute(hide.bind(persistenceId, to));
    }
    for (long partition = partition(before + 1); partition <= partition(to) + 1; partition++) {
      session.execute(remove.bind(persistenceId, partition, to));
    }
  }

  /**
   * Passes the committed, undeleted events to a consumer like {@link #read}, and checks for gaps.
   *
   * @throws EventsLostException if the log has an event that is missing from this table
   */
  void readWhole(String persistenceId, long from, long to, LogTail tail, Predicate<Stored> taken) {
    var head = tail.head(persistenceId);
    long last = Math.min(to, head.last());
    if (from > last) {
      return;
    }
    long first = Math.max(from, deletedTo(persistenceId) + 1);
    var run = new EntityRun(persistenceId, Math.max(first, head.first()), last);
    boolean[] wanted = {true};
    read(
        persistenceId,
        first,
        last,
        tail::counts,
        stored -> {
          if (!run.accepts(stored.sequenceNr())) {
            return false;
          }
          wanted[0] = taken.test(stored);
          return wanted[0];
        });
    var loss = wanted[0] ? run.missing(this) : Optional.<Loss>empty();
    if (loss.isPresent()) {
      throw new EventsLostException(loss.get());
    }
  }

  /**
   * Passes the valid events to a consumer, in order and without duplicates; both bounds are
   * inclusive.
   *
   * @param counts whether the event with this term and index is valid
   * @param taken the consumer; returns whether it wants more events
   */
  void read(
      String persistenceId,
      long from,
      long to,
      BiPredicate<Long, Long> counts,
      Predicate<Stored> taken) {
    long last = from - 1;
    for (long partition = partition(from); ; partition++) {
      var rows =
          large.read(
              forward.bind(persistenceId, partition, from, to),
              LargeRows.Series.ofEntity(persistenceId),
              last + 1);
      while (rows.hasNext()) {
        var stored = stored(rows.next());
        if (stored.sequenceNr() > last
            && counts.test(stored.event().term(), stored.event().index())) {
          last = stored.sequenceNr();
          if (!taken.test(stored)) {
            return;
          }
        }
      }
      if (last >= to || partition > partition(to)) {
        return;
      }
    }
  }

  /**
   * The partition number, calculated like in the plugin. A write of several events may be stored in
   * the next partition.
   */
  private long partition(long sequenceNr) {
    return Math.max(0, (sequenceNr - 1) / partitionSize);
  }

  static Stored stored(Row row) {
    return new Stored(
        row.getLong("sequence_nr"),
        Uuids.unixTimestamp(Objects.requireNonNull(row.getUuid("timestamp"))),
        Objects.requireNonNullElse(row.getString("writer_uuid"), ""),
        Objects.requireNonNullElse(row.getString("event_manifest"), ""),
        event(row));
  }

  private static SealedEvent event(Row row) {
    return SealedSerializer.event(
        ByteUtils.getArray(Objects.requireNonNull(row.getByteBuffer("event"))));
  }
}
