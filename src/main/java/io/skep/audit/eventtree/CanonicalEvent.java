package io.skep.audit.eventtree;

import io.skep.audit.proof.EventRecord;
import io.skep.audit.proof.Hash;
import io.skep.journal.StoredEvent;
import io.skep.journal.TermOpened;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * An event in the canonical form that the Merkle tree hashes, which is the same on every manager
 * and for every journal backend. The payload is null if the retention policy has erased it.
 */
record CanonicalEvent(EventRecord event, byte @Nullable [] payload) {

  /**
   * The journal backends serialize and number {@link TermOpened}, a new leader's first event,
   * differently, so it gets its term as the sequence number and the leader's name as the payload.
   */
  static CanonicalEvent of(StoredEvent event) {
    if (event.isEmptied()) {
      return new CanonicalEvent(
          record(event, event.sequenceNr(), HexFormat.of().formatHex(event.digest())), null);
    }
    if (event.persistenceId().equals(TermOpened.PERSISTENCE_ID)
        && event.payload() instanceof TermOpened(long term, String node)) {
      byte[] name = node.getBytes(StandardCharsets.UTF_8);
      return new CanonicalEvent(record(event, term, EventRecord.digest(name)), name);
    }
    byte[] payload = event.bytes();
    return new CanonicalEvent(
        record(event, event.sequenceNr(), EventRecord.digest(payload)), payload);
  }

  private static EventRecord record(StoredEvent event, long number, String digest) {
    return new EventRecord(
        event.index(),
        event.term(),
        event.writtenAt(),
        event.persistenceId(),
        number,
        event.serializerId(),
        event.manifest(),
        digest);
  }

  Hash leafHash() {
    return Hash.leaf(event.toBytes());
  }
}
