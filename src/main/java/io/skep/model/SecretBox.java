package io.skep.model;

/** Encrypts ("seals") and decrypts values that must not be stored in plain text. */
public interface SecretBox extends Decrypter {
  Sealed seal(String text);

  /** Encrypts a payload with a key that only its object, such as {@code secret|ID}, uses. */
  SealedBytes sealPayload(String object, byte[] payload);
}
