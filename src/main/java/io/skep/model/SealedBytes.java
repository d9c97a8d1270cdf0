package io.skep.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;

/**
 * The content of a secret or a config, encrypted (sealed) with a key that only this object uses. It
 * can be decrypted until that key is destroyed.
 */
public final class SealedBytes {
  private final byte[] bytes;

  /** Wraps a ciphertext. The array is shared and must not be changed. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public SealedBytes(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns the ciphertext. The array is shared and must not be changed. */
  @JsonValue
  public byte[] bytes() {
    return bytes;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SealedBytes that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "<sealed>";
  }
}
