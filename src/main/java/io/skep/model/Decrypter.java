package io.skep.model;

import java.util.Optional;

/** Decrypts the sealed (encrypted) values in events. */
@FunctionalInterface
public interface Decrypter {
  /**
   * Decrypts a text.
   *
   * @throws IllegalStateException if it was encrypted with another key
   */
  String decrypt(Sealed sealed);

  /**
   * Decrypts the payload of an object such as a secret; empty if its key was destroyed.
   *
   * @param object the object's kind and ID, as in {@code secret|ID}
   */
  default Optional<byte[]> decryptPayload(String object, SealedBytes sealed) {
    return Optional.empty();
  }
}
