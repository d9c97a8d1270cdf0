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
  private final LargeRows largeRows; // pages through rows that may be very large
  private final long partitionSize; // the plugin's target-partition-size
  private final PreparedStatement selectEvents;
  private final PreparedStatement selectDeletedTo;
  private final PreparedStatement markDeleted;
  private final PreparedStatement deleteRows;

  EntityTable(CqlSession session, String keyspace, long partitionSize, LargeRows largeRows) {
    this.session = session;
    this.largeRows = largeRows;
    this.partitionSize = partitionSize;
    var fromPartition =
        " FROM " + keyspace + ".messages WHERE persistence_id = ? AND partition_nr = ?";
    this.selectEvents =
        session.prepare(
            "SELECT sequence_nr, timestamp, writer_uuid, event_manifest, event"
                + fromPartition
                + " AND sequence_nr >= ? AND sequence_nr <= ?");
    this.selectDeletedTo =
        session.prepare(
            "SELECT deleted_to FROM " + keyspace + ".metadata WHERE persistence_id = ?");
    this.markDeleted =
        session.prepare(
            "INSERT INTO " + keyspace + ".metadata (persistence_id, deleted_to) VALUES (?, ?)");
    this.deleteRows =
        session.prepare(
            "DELETE FROM "
                + keyspace
                + ".messages WHERE persistence_id = ? AND partition_nr = ?"
                + " AND sequence_nr >= 0 AND sequence_nr <= ?");
  }

  /** An event as stored by the plugin: encrypted, with its log index and leader term. */
  record EntityRow(
      long sequenceNr, long writtenAt, String writer, String adapterManifest, SealedEvent event) {

    /** Converts it to a row of the swarm-wide log, as the last event of its atomic write. */
    LogRow toLogRow(String persistenceId) {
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

  /** The last deleted sequence number, up to which recovery skips events; 0 for none. */
  long deletedTo(String persistenceId) {
    var row = session.execute(selectDeletedTo.bind(persistenceId)).one();
    return row == null ? 0 : row.getLong("deleted_to");
  }

  /** Deletes an entity's events up to a sequence number. They remain in the swarm-wide log. */
  void delete(String persistenceId, long to) {
    long alreadyDeletedTo = deletedTo(persistenceId);
    if (to > alreadyDeletedTo) {
      session.execute(markDeleted.bind(persistenceId, to));
    }
    for (long partition = partition(alreadyDeletedTo + 1);
        partition <= partition(to) + 1;
        partition++) {
      session.execute(deleteRows.bind(persistenceId, partition, to));
    }
  }

  /**
   * Like {@link #read}, for the committed events that are not deleted. Throws {@link
   * EventsLostException} if the swarm-wide log table has an event that this table lacks.
   */
  void readCommitted(
      String persistenceId,
      long from,
      long to,
      CommitTracker commits,
      Predicate<EntityRow> consumer) {
    var range = commits.sequenceRangeOf(persistenceId);
    long last = Math.min(to, range.last());
    if (from > last) {
      return;
    }
    long first = Math.max(from, deletedTo(persistenceId) + 1);
    var gapCheck = new SequenceGapCheck(persistenceId, Math.max(first, range.first()), last);
    boolean[] wantsMore = {true};
    read(
        persistenceId,
        first,
        last,
        commits::isCommitted,
        entityRow -> {
          if (!gapCheck.accept(entityRow.sequenceNr())) {
            return false;
          }
          wantsMore[0] = consumer.test(entityRow);
          return wantsMore[0];
        });
    var missingRange = wantsMore[0] ? gapCheck.missing(this) : Optional.<LostRows>empty();
    if (missingRange.isPresent()) {
      throw new EventsLostException(missingRange.get());
    }
  }

  /**
   * Passes the valid events to a consumer, in order and without duplicates, until it returns false.
   * Both bounds are inclusive; {@code isValid} tests an event's term and index.
   */
  void read(
      String persistenceId,
      long from,
      long to,
      BiPredicate<Long, Long> isValid,
      Predicate<EntityRow> consumer) {
    long last = from - 1;
    for (long partition = partition(from); ; partition++) {
      var rows =
          largeRows.read(
              selectEvents.bind(persistenceId, partition, from, to),
              LargeRows.RowSequence.ofEntity(persistenceId),
              last + 1);
      while (rows.hasNext()) {
        var entityRow = toEntityRow(rows.next());
        if (entityRow.sequenceNr() > last
            && isValid.test(entityRow.event().term(), entityRow.event().index())) {
          last = entityRow.sequenceNr();
          if (!consumer.test(entityRow)) {
            return;
          }
        }
      }
      if (last >= to || partition > partition(to)) {
        return;
      }
    }
  }

  /** The partition number, as in the plugin. A write of several events may be in the next one. */
  private long partition(long sequenceNr) {
    return Math.max(0, (sequenceNr - 1) / partitionSize);
  }

  static EntityRow toEntityRow(Row row) {
    return new EntityRow(
        row.getLong("sequence_nr"),
        Uuids.unixTimestamp(Objects.requireNonNull(row.getUuid("timestamp"))),
        Objects.requireNonNullElse(row.getString("writer_uuid"), ""),
        Objects.requireNonNullElse(row.getString("event_manifest"), ""),
        event(row));
  }

  private static SealedEvent event(Row row) {
    return SealedSerializer.readEvent(
        ByteUtils.getArray(Objects.requireNonNull(row.getByteBuffer("event"))));
  }
}
