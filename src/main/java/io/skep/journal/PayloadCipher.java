package io.skep.journal;

/**
 * Encrypts the payloads of events and snapshots for the log, and decrypts them on reading. The log,
 * the store, its checkpoints and all data sent to followers contain encrypted payloads only.
 */
public interface PayloadCipher {

  /**
   * Encrypts a payload. Decrypting needs the same context (the entity and the sequence number), so
   * that payloads cannot be swapped.
   */
  byte[] seal(byte[] payload, String context);

  /** Decrypts; throws {@link EventUnreadableException} for an unknown key or altered bytes. */
  byte[] open(byte[] sealed, String context);
}
