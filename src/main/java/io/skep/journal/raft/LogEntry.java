package io.skep.journal.raft;

import io.skep.journal.EmptiedPayload;
import io.skep.journal.LogStart;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A Raft log entry: a batch of operations on the event journal, and its binary encoding. {@code
 * term} is the Raft term in which they were submitted, and {@code processId} a random ID of the
 * submitting process. See {@code docs/dev/storage-format.md}; the first byte is the version.
 */
record LogEntry(long term, UUID processId, List<Operation> operations) {
  static final int VERSION = 1;
  private static final int WRITE_EVENTS = 1;
  private static final int DELETE_EVENTS = 2; // hides events from an entity's replay
  private static final int SAVE_SNAPSHOT = 3;
  private static final int DELETE_SNAPSHOTS = 4;
  private static final int OPEN_TERM = 5; // starts a leader's term
  private static final int SKIP_SEQUENCE_NRS = 6; // skips the numbers of rejected events
  private static final int EMPTY_EVENTS = 7; // replaces payloads with their digests
  private static final int REMOVE_EVENTS = 8; // drops events from the start of the log
  static final int MAX_HEADER_BYTES = 40;

  static byte[] encode(long term, UUID processId, List<byte[]> operations) {
    int size = operations.stream().mapToInt(operation -> operation.length).sum();
    var out = new ByteWriter(size + MAX_HEADER_BYTES);
    out.putByte(VERSION)
        .varLong(term)
        .fixedLong(processId.getMostSignificantBits())
        .fixedLong(processId.getLeastSignificantBits())
        .varLong(operations.size());
    operations.forEach(out::raw);
    return out.toBytes();
  }

  static LogEntry decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    var header = readHeader(in);
    int count = in.varInt();
    var operations = new ArrayList<Operation>(Math.min(count, bytes.length));
    for (int i = 0; i < count; i++) {
      operations.add(readOperation(in));
    }
    return new LogEntry(header.term(), header.processId(), operations);
  }

  /** Decodes an entry without its operations, from at most {@link #MAX_HEADER_BYTES} bytes. */
  static LogEntry decodeHeader(byte[] bytes) {
    return readHeader(new ByteReader(bytes));
  }

  private static LogEntry readHeader(ByteReader in) {
    int version = in.readByte();
    if (version != VERSION) {
      throw new IllegalArgumentException(
          "entry of version " + version + " (expected: " + VERSION + "); a newer Skep wrote it");
    }
    return new LogEntry(in.varLong(), new UUID(in.fixedLong(), in.fixedLong()), List.of());
  }

  static byte[] encode(Operation operation) {
    var out = new ByteWriter(512);
    switch (operation) {
      case Operation.WriteEvents write -> {
        out.putByte(WRITE_EVENTS)
            .string(write.persistenceId())
            .varLong(write.firstSequenceNr())
            .string(write.writer())
            .varLong(write.events().size());
        write.events().forEach(event -> out.lengthPrefixed(event.toBytes()));
      }
      case Operation.SkipSequenceNrs skip ->
          out.putByte(SKIP_SEQUENCE_NRS)
              .string(skip.persistenceId())
              .varLong(skip.firstSequenceNr())
              .varLong(skip.lastSequenceNr());
      case Operation.DeleteEvents delete ->
          out.putByte(DELETE_EVENTS).string(delete.persistenceId()).varLong(delete.toSequenceNr());
      case Operation.EmptyEvents empty -> {
        out.putByte(EMPTY_EVENTS)
            .string(empty.persistenceId())
            .varLong(empty.toSequenceNr())
            .varLong(empty.events().size());
        empty.events().forEach(event -> out.varLong(event.index()).raw(event.sha256()));
      }
      case Operation.RemoveEvents remove -> {
        out.putByte(REMOVE_EVENTS)
            .varLong(remove.start().index())
            .varLong(remove.start().writtenAt())
            .varLong(remove.indexes().size());
        remove.indexes().forEach(out::varLong);
      }
      case Operation.SaveSnapshot save -> {
        var payload = new ByteWriter(save.payload().encrypted().length + 64);
        save.payload().writeTo(payload);
        out.putByte(SAVE_SNAPSHOT)
            .string(save.persistenceId())
            .varLong(save.sequenceNr())
            .varLong(save.writtenAt())
            .lengthPrefixed(payload.toBytes());
      }
      case Operation.DeleteSnapshots delete ->
          out.putByte(DELETE_SNAPSHOTS)
              .string(delete.persistenceId())
              .varLong(delete.minSequenceNr())
              .varLong(delete.maxSequenceNr())
              .varLong(delete.minWrittenAt())
              .varLong(delete.maxWrittenAt());
      case Operation.OpenTerm open ->
          out.putByte(OPEN_TERM).varLong(open.term()).string(open.node()).varLong(open.writtenAt());
    }
    return out.toBytes();
  }

  static Operation decodeOperation(byte[] operation) {
    return readOperation(new ByteReader(operation));
  }

  private static Operation readOperation(ByteReader in) {
    int kind = in.readByte();
    return switch (kind) {
      case WRITE_EVENTS -> readWrite(in);
      case DELETE_EVENTS -> new Operation.DeleteEvents(in.string(), in.varLong());
      case SAVE_SNAPSHOT ->
          new Operation.SaveSnapshot(
              in.string(),
              in.varLong(),
              in.varLong(),
              PayloadBody.readFrom(new ByteReader(in.readLengthPrefixed())));
      case DELETE_SNAPSHOTS ->
          new Operation.DeleteSnapshots(
              in.string(), in.varLong(), in.varLong(), in.varLong(), in.varLong());
      case OPEN_TERM -> new Operation.OpenTerm(in.varLong(), in.string(), in.varLong());
      case EMPTY_EVENTS -> readEmpty(in);
      case REMOVE_EVENTS -> readRemove(in);
      case SKIP_SEQUENCE_NRS ->
          new Operation.SkipSequenceNrs(in.string(), in.varLong(), in.varLong());
      default ->
          throw new IllegalArgumentException(
              "operation of kind " + kind + " at offset " + in.offset() + " (expected: 1 to 8)");
    };
  }

  private static Operation readEmpty(ByteReader in) {
    var persistenceId = in.string();
    long to = in.varLong();
    int count = in.varInt();
    var events = new ArrayList<Operation.Digest>(Math.min(count, in.remaining()));
    for (int i = 0; i < count; i++) {
      events.add(new Operation.Digest(in.varLong(), in.readBytes(EmptiedPayload.DIGEST_BYTES)));
    }
    return new Operation.EmptyEvents(persistenceId, to, events);
  }

  private static Operation readRemove(ByteReader in) {
    var start = new LogStart(in.varLong(), in.varLong());
    int count = in.varInt();
    var indexes = new ArrayList<Long>(Math.min(count, in.remaining()));
    for (int i = 0; i < count; i++) {
      indexes.add(in.varLong());
    }
    return new Operation.RemoveEvents(start, indexes);
  }

  private static Operation readWrite(ByteReader in) {
    var persistenceId = in.string();
    long first = in.varLong();
    var writer = in.string();
    int count = in.varInt();
    var events = new ArrayList<EventBody>(Math.min(count, in.remaining()));
    for (int i = 0; i < count; i++) {
      events.add(EventBody.readFrom(new ByteReader(in.readLengthPrefixed())));
    }
    return new Operation.WriteEvents(persistenceId, first, writer, events);
  }
}
