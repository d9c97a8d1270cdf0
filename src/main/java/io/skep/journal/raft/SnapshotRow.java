package io.skep.journal.raft;

import io.skep.journal.EventUnreadableException;

/** An entity's snapshot as stored in RocksDB; the sequence number is part of the key. */
record SnapshotRow(long sequenceNr, long writtenAt, PayloadBody payload) {
  private static final int FORMAT = 1;

  /** The associated data for the cipher, which ties a ciphertext to its snapshot. */
  static String associatedData(String persistenceId, long sequenceNr) {
    return persistenceId + "#snapshot#" + sequenceNr;
  }

  byte[] toBytes() {
    var out = new ByteWriter(payload.encrypted().length + 64);
    out.putByte(FORMAT).varLong(writtenAt);
    payload.writeTo(out);
    return out.toBytes();
  }

  static SnapshotRow of(long sequenceNr, byte[] bytes) {
    var in = new ByteReader(bytes);
    int format = in.readByte();
    if (format != FORMAT) {
      throw new EventUnreadableException(
          "snapshot of format " + format + " (expected: " + FORMAT + "); a newer Skep wrote it");
    }
    return new SnapshotRow(sequenceNr, in.varLong(), PayloadBody.readFrom(in));
  }
}
