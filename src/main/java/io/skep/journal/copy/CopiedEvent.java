package io.skep.journal.copy;

import io.skep.journal.EmptiedPayload;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.PayloadCipher;
import io.skep.journal.TermOpened;

/**
 * An event with all that a journal stores of it.
 *
 * @param index in the log, from 1
 * @param writtenAt milliseconds since 1970 by the writer's clock
 * @param writer identifies the instance of the persistent actor that wrote it
 * @param adapterManifest the manifest from a Pekko event adapter, usually empty
 * @param sealed the payload as it is stored: encrypted, except for {@link TermOpened}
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

  /** Creates an event from its serialized payload, which is encrypted. */
  public static CopiedEvent sealed(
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
        cipher.seal(payload, place(persistenceId, sequenceNr)));
  }

  /** Whether the journal itself wrote the event, as the first one of a term. */
  public boolean opensTerm() {
    return serializerId == TermOpened.SERIALIZER_ID;
  }

  /** Whether the retention has removed the payload, so that only its digest is left. */
  public boolean isEmptied() {
    return !opensTerm() && EmptiedPayload.digestIn(sealed).isPresent();
  }

  /**
   * The serialized payload.
   *
   * @throws EventUnreadableException if the key is wrong or the bytes were changed
   */
  public byte[] payload(PayloadCipher cipher) {
    return opensTerm() ? sealed : cipher.open(sealed, place(persistenceId, sequenceNr));
  }

  /** The same event, encrypted with another key. */
  public CopiedEvent resealed(PayloadCipher old, PayloadCipher next) {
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
            next.seal(payload(old), place(persistenceId, sequenceNr)));
  }

  /** The place that the cipher binds the payload to; the same in all journals. */
  private static String place(String persistenceId, long sequenceNr) {
    return persistenceId + '#' + sequenceNr;
  }
}
