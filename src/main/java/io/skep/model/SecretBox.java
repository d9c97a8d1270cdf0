package io.skep.model;

/** Encrypts texts and payloads that must not be stored in plain text, and decrypts them. */
public interface SecretBox extends Decrypter {
  /** Encrypts a text. */
  Sealed seal(String text);

  /**
   * Encrypts a payload with a key that is used for this object only.
   *
   * @param object kind and id, as {@code secret|ID}
   */
  SealedBytes sealPayload(String object, byte[] payload);
}
