package io.skep.audit.eventtree;

import io.skep.audit.proof.EventRecord;
import io.skep.audit.proof.Hash;
import io.skep.journal.StoredEvent;
import io.skep.journal.TermOpened;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * An event as the tree records it. It is the same on every manager and for every journal.
 *
 * @param payload what {@link EventRecord#payload} is the digest of; null if the retention has
 *     removed it
 */
record LoggedRecord(EventRecord event, byte @Nullable [] payload) {

  /**
   * Reads the payload of the event. The journals write {@link TermOpened} each in a form of its own
   * and count these events differently, so it is recorded with its term as the number and the
   * leader's name as the payload.
   */
  static LoggedRecord of(StoredEvent event) {
    if (event.isEmptied()) {
      return new LoggedRecord(
          record(event, event.sequenceNr(), HexFormat.of().formatHex(event.digest())), null);
    }
    if (event.persistenceId().equals(TermOpened.PERSISTENCE_ID)
        && event.payload() instanceof TermOpened(long term, String node)) {
      byte[] name = node.getBytes(StandardCharsets.UTF_8);
      return new LoggedRecord(record(event, term, EventRecord.digest(name)), name);
    }
    byte[] payload = event.bytes();
    return new LoggedRecord(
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

  /** The hash of the event in the tree. */
  Hash leaf() {
    return Hash.leaf(event.toBytes());
  }
}
