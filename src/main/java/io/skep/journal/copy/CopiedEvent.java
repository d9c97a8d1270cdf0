package io.skep.journal.copy;

import io.skep.journal.EmptiedPayload;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.PayloadCipher;
import io.skep.journal.TermOpened;

/**
 * An event with every field that a journal stores, for copying between journals.
 *
 * @param index the position in the log, from 1
 * @param term the Raft term in which the event was written
 * @param writtenAt epoch milliseconds, by the writer's clock
 * @param writer identifies the instance of the persistent actor that wrote the event
 * @param adapterManifest the manifest from a Pekko event adapter, usually empty
 * @param sealed the stored payload, which is encrypted except for {@link TermOpened}
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record CopiedEvent(
    long index,
    long term,
    long writtenAt,
    String persistenceId,
    long sequenceNr,
    String writer,
    String adapterManifest,
    int serializerId,
    String manifest,
    byte[] sealed) {

  public static CopiedEvent encrypted(
      long index,
      long term,
      long writtenAt,
      String persistenceId,
      long sequenceNr,
      String writer,
      int serializerId,
      String manifest,
      byte[] payload,
      PayloadCipher cipher) {
    return new CopiedEvent(
        index,
        term,
        writtenAt,
        persistenceId,
        sequenceNr,
        writer,
        "",
        serializerId,
        manifest,
        cipher.seal(payload, associatedData(persistenceId, sequenceNr)));
  }

  /** Whether this is the marker event that the journal writes at the start of a term. */
  public boolean opensTerm() {
    return serializerId == TermOpened.SERIALIZER_ID;
  }

  /** Whether the retention policy has replaced the payload with its digest. */
  public boolean isEmptied() {
    return !opensTerm() && EmptiedPayload.digestIn(sealed).isPresent();
  }

  /** Decrypts the payload; throws {@link EventUnreadableException} if key or bytes are wrong. */
  public byte[] payload(PayloadCipher cipher) {
    return opensTerm() ? sealed : cipher.open(sealed, associatedData(persistenceId, sequenceNr));
  }

  public CopiedEvent reencrypted(PayloadCipher oldCipher, PayloadCipher newCipher) {
    return opensTerm() || isEmptied()
        ? this
        : new CopiedEvent(
            index,
            term,
            writtenAt,
            persistenceId,
            sequenceNr,
            writer,
            adapterManifest,
            serializerId,
            manifest,
            newCipher.seal(payload(oldCipher), associatedData(persistenceId, sequenceNr)));
  }

  /** The associated data that ties a ciphertext to its event; the same in all journals. */
  private static String associatedData(String persistenceId, long sequenceNr) {
    return persistenceId + '#' + sequenceNr;
  }
}
