package io.skep.model;

import java.util.Optional;

/** Decrypts the sealed (encrypted) values in events. */
@FunctionalInterface
public interface Decrypter {
  /** Throws {@link IllegalStateException} if the text was encrypted with another key. */
  String decrypt(Sealed sealed);

  /** Decrypts the content of an object, named as in {@code secret|ID}; empty if its key is gone. */
  default Optional<byte[]> decryptPayload(String object, SealedBytes sealed) {
    return Optional.empty();
  }
}
