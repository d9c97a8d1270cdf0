package io.skep.journal.raft;

import io.skep.journal.EmptiedPayload;
import io.skep.journal.PayloadCipher;
import io.skep.journal.PayloadCodec;
import io.skep.journal.StoredEvent;
import io.skep.journal.TermOpened;
import java.time.Instant;

/**
 * Converts stored rows to events, decrypting and deserializing payloads only on demand. The payload
 * of {@link TermOpened}, the marker of a new Raft term, is not encrypted. An "emptied" payload has
 * been replaced by its digest.
 */
final class EventReader {
  private final PayloadCipher cipher;
  private final PayloadCodec codec;

  EventReader(PayloadCipher cipher, PayloadCodec codec) {
    this.cipher = cipher;
    this.codec = codec;
  }

  StoredEvent event(EventStore.IndexedRow indexed) {
    var row = indexed.row();
    var payload = row.body().payload();
    var event = toStoredEvent(indexed.index(), row, payload);
    return payload.serializerId() == TermOpened.SERIALIZER_ID
        ? event
        : EmptiedPayload.digestIn(payload.encrypted()).map(event::emptied).orElse(event);
  }

  private StoredEvent toStoredEvent(long index, EventRow row, PayloadBody payload) {
    return new StoredEvent(
        index,
        row.term(),
        Instant.ofEpochMilli(row.body().writtenAt()),
        row.persistenceId(),
        row.sequenceNr(),
        payload.serializerId(),
        payload.manifest(),
        () -> plaintext(row),
        this::decode);
  }

  Object payload(EventRow row) {
    var payload = row.body().payload();
    if (payload.serializerId() == TermOpened.SERIALIZER_ID) {
      return TermOpened.read(payload.encrypted());
    }
    return codec.decode(
        new PayloadCodec.Encoded(payload.serializerId(), payload.manifest(), plaintext(row)));
  }

  Object payload(String persistenceId, SnapshotRow row) {
    var associatedData = SnapshotRow.associatedData(persistenceId, row.sequenceNr());
    return codec.decode(
        new PayloadCodec.Encoded(
            row.payload().serializerId(),
            row.payload().manifest(),
            cipher.open(row.payload().encrypted(), associatedData)));
  }

  private Object decode(StoredEvent event) {
    if (event.serializerId() == TermOpened.SERIALIZER_ID) {
      return TermOpened.read(event.bytes());
    }
    return codec.decode(
        new PayloadCodec.Encoded(event.serializerId(), event.manifest(), event.bytes()));
  }

  private byte[] plaintext(EventRow row) {
    var payload = row.body().payload();
    return payload.serializerId() == TermOpened.SERIALIZER_ID
        ? payload.encrypted()
        : cipher.open(
            payload.encrypted(), EventRow.associatedData(row.persistenceId(), row.sequenceNr()));
  }
}
