package io.skep.journal;

/**
 * Encrypts payloads before they are written to the log, and decrypts them when they are read.
 *
 * <p>The log, the store, its checkpoints and all data sent to followers contain encrypted payloads
 * only.
 */
public interface PayloadCipher {

  /**
   * Encrypts a payload. Decrypting needs the same context, so that payloads cannot be swapped.
   *
   * @param context identifies the entity and the sequence number of the event or snapshot
   */
  byte[] seal(byte[] payload, String context);

  /**
   * Decrypts a payload.
   *
   * @throws EventUnreadableException if the key is unknown or the bytes were changed
   */
  byte[] open(byte[] sealed, String context);
}
