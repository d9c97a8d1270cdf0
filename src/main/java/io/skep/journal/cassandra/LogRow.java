package io.skep.journal.cassandra;

import io.skep.journal.EmptiedPayload;
import io.skep.journal.TermOpened;
import io.skep.journal.copy.CopiedEvent;
import java.util.UUID;

/**
 * A row of {@code skep_log}, the Cassandra table that holds all events in order.
 *
 * @param remainingInWrite how many more events of the same atomic write follow
 * @param writtenAt milliseconds since 1970 by the writer's clock
 * @param writer identifies the instance of the persistent actor that wrote it
 * @param adapterManifest the manifest from a Pekko event adapter, usually empty
 */
record LogRow(
    long index,
    long term,
    int remainingInWrite,
    long writtenAt,
    String persistenceId,
    long sequenceNr,
    String writer,
    String adapterManifest,
    EncryptedBlob payload) {
  static final String TERM_OPENED_MANIFEST = "TermOpened/1";

  static LogRow termOpened(long index, TermOpened opened, UUID opener, long writtenAt) {
    return new LogRow(
        index,
        opened.term(),
        0,
        writtenAt,
        TermOpened.PERSISTENCE_ID,
        opened.term(),
        opener.toString(),
        "",
        new EncryptedBlob(TermOpened.SERIALIZER_ID, TERM_OPENED_MANIFEST, opened.toBytes()));
  }

  static LogRow of(CopiedEvent event) {
    return new LogRow(
        event.index(),
        event.term(),
        0,
        event.writtenAt(),
        event.persistenceId(),
        event.sequenceNr(),
        event.writer(),
        event.adapterManifest(),
        // The "sealed" bytes are the encrypted payload.
        new EncryptedBlob(event.serializerId(), event.manifest(), event.sealed()));
  }

  /** Returns the same event with its payload erased, leaving only the payload's digest. */
  LogRow emptied(byte[] digest) {
    var digestOnly =
        new EncryptedBlob(payload.serializerId(), payload.manifest(), EmptiedPayload.of(digest));
    return new LogRow(
        index,
        term,
        remainingInWrite,
        writtenAt,
        persistenceId,
        sequenceNr,
        writer,
        adapterManifest,
        digestOnly);
  }

  LogRowPosition position() {
    return new LogRowPosition(index, term);
  }

  /** Whether history retention has replaced the payload with its digest. */
  boolean isEmptied() {
    return !isTermMarker() && EmptiedPayload.digestIn(payload.bytes()).isPresent();
  }

  /** Whether this is a leader's first event, which the journal writes itself, unencrypted. */
  boolean isTermMarker() {
    return payload.serializerId() == TermOpened.SERIALIZER_ID;
  }

  /** The approximate size within a batch, in bytes. */
  int size() {
    return payload.bytes().length + persistenceId.length() + 100;
  }
}
