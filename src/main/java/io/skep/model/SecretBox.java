package io.skep.model;

/** Encrypts ("seals") and decrypts values that must not be stored in plain text. */
public interface SecretBox extends Decrypter {
  Sealed seal(String text);

  /** Encrypts a secret or config with a key that only this object ({@code secret|ID}) uses. */
  SealedBytes sealPayload(String object, byte[] payload);
}
