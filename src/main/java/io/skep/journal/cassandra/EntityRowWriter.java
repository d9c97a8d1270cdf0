package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchableStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Writes events to the tables of pekko-persistence-cassandra, in the plugin's format, as "sealed"
 * (encrypted) blobs. Unlike the plugin, it batches several entities' events, and is idempotent.
 */
final class EntityRowWriter {
  private static final SealedSerializer SERIALIZER = new SealedSerializer();
  private static final long BUCKET_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** The variant of time-based UUIDs, in the highest bits of the lower half. */
  private static final long VARIANT = 1L << 63;

  /** Cassandra warns of a batch with more partitions, or with more than 5 KiB. */
  private static final int MAX_BATCH_ROWS = 10;

  private static final int MAX_BATCH_BYTES = 4_800;

  /** An upper bound on the bytes of a row besides its strings and its payload. */
  private static final int ROW_OVERHEAD_BYTES = 200;

  private final CqlSession session;
  private final long partitionSize;
  private final PreparedStatement insertEvent;
  private final PreparedStatement insertEntity;

  /** {@code partitionSize} is the plugin's {@code target-partition-size}. */
  EntityRowWriter(CqlSession session, String keyspace, long partitionSize) {
    this.session = session;
    this.partitionSize = partitionSize;
    this.insertEvent =
        session.prepare(
            "INSERT INTO "
                + keyspace
                + ".messages (persistence_id, partition_nr, sequence_nr, timestamp, timebucket,"
                + " writer_uuid, ser_id, ser_manifest, event_manifest, event)"
                + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)");
    this.insertEntity =
        session.prepare(
            "INSERT INTO " + keyspace + ".all_persistence_ids (persistence_id) VALUES (?)");
  }

  /** Writes events; returns when they are stored. */
  void write(List<LogRow> rows) {
    var requests = new RequestBatcher();
    for (var row : rows) {
      requests.add(
          statement(row),
          row.size()
              + row.writer().length()
              + row.payload().manifest().length()
              + ROW_OVERHEAD_BYTES);
    }
    for (var row : rows) {
      if (row.sequenceNr() == 1) {
        requests.add(
            insertEntity.bind(row.persistenceId()),
            row.persistenceId().length() + ROW_OVERHEAD_BYTES);
      }
    }
    requests.send();
    Replies.awaitAll(requests.sent);
  }

  /** Sends statements in small batches, which cost both sides less than one request for each. */
  private final class RequestBatcher {
    private final List<CompletionStage<?>> sent = new ArrayList<>();
    private final List<BatchableStatement<?>> pending = new ArrayList<>();
    private int bytes;

    void add(BoundStatement statement, int size) {
      if (pending.size() == MAX_BATCH_ROWS || bytes + size > MAX_BATCH_BYTES) {
        send();
      }
      pending.add(statement);
      bytes += size;
    }

    void send() {
      if (!pending.isEmpty()) {
        Statement<?> request =
            pending.size() == 1
                ? pending.getFirst()
                : BatchStatement.newInstance(DefaultBatchType.UNLOGGED, pending);
        sent.add(session.executeAsync(request));
      }
      pending.clear();
      bytes = 0;
    }
  }

  private BoundStatement statement(LogRow row) {
    var sealed = new SealedEvent(row.index(), row.term(), row.payload());
    return insertEvent.bind(
        row.persistenceId(),
        (row.sequenceNr() - 1) / partitionSize,
        row.sequenceNr(),
        timeUuid(row),
        Long.toString(row.writtenAt() / BUCKET_MILLIS * BUCKET_MILLIS),
        row.writer(),
        SERIALIZER.identifier(),
        SERIALIZER.manifest(sealed),
        row.adapterManifest(),
        ByteBuffer.wrap(SERIALIZER.toBinary(sealed)));
  }

  /** Returns the write time as a time-based UUID that is deterministic for the event. */
  private static UUID timeUuid(LogRow row) {
    return new UUID(Uuids.startOf(row.writtenAt()).getMostSignificantBits(), VARIANT | row.index());
  }
}
