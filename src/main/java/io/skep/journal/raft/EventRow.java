package io.skep.journal.raft;

import io.skep.journal.EmptiedPayload;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.TermOpened;
import java.util.UUID;

/**
 * An event as stored in RocksDB, keyed by its log index. The term is the Raft term in which it was
 * written, and the writer identifies the instance of the persistent actor that wrote it.
 */
record EventRow(long term, String persistenceId, long sequenceNr, String writer, EventBody body) {
  private static final int FORMAT = 1;

  /** Creates the unencrypted marker event with which a leader process starts its term. */
  static EventRow termOpened(
      TermOpened opened, long sequenceNr, UUID leaderProcess, long writtenAt) {
    var bytes = new ByteWriter(64).varLong(opened.term()).string(opened.node()).toBytes();
    return new EventRow(
        opened.term(),
        TermOpened.PERSISTENCE_ID,
        sequenceNr,
        leaderProcess.toString(),
        new EventBody(
            writtenAt, "", new PayloadBody(TermOpened.SERIALIZER_ID, "TermOpened/1", bytes)));
  }

  /** Returns a copy whose payload is replaced by its digest, and which has no writer. */
  EventRow withDigestOnly(byte[] digest) {
    var old = body.payload();
    var payload = new PayloadBody(old.serializerId(), old.manifest(), EmptiedPayload.of(digest));
    var digestBody = new EventBody(body.writtenAt(), body.adapterManifest(), payload);
    return new EventRow(term, persistenceId, sequenceNr, "", digestBody);
  }

  /** The associated data for the cipher, which ties a ciphertext to its event. */
  static String associatedData(String persistenceId, long sequenceNr) {
    return persistenceId + '#' + sequenceNr;
  }

  byte[] toBytes() {
    var out = new ByteWriter(body.payload().encrypted().length + 128);
    out.putByte(FORMAT).varLong(term).string(persistenceId).varLong(sequenceNr).string(writer);
    body.writeTo(out);
    return out.toBytes();
  }

  static EventRow of(byte[] bytes) {
    var in = new ByteReader(bytes);
    int format = in.readByte();
    if (format != FORMAT) {
      throw new EventUnreadableException(
          "event of format " + format + " (expected: " + FORMAT + "); a newer Skep wrote it");
    }
    return new EventRow(
        in.varLong(), in.string(), in.varLong(), in.string(), EventBody.readFrom(in));
  }
}
