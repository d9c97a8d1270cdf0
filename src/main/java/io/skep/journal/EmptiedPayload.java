package io.skep.journal;

import java.util.Arrays;
import java.util.Optional;

/**
 * What is stored in place of an encrypted payload that was removed: a zero and the SHA-256 of the
 * payload. Encrypted payloads start with the number of their key, which is never zero.
 */
public final class EmptiedPayload {
  /** The length of a SHA-256 in bytes. */
  public static final int DIGEST_BYTES = 32;

  private static final int MARK = 0;

  private EmptiedPayload() {}

  /** Returns the bytes to store for a payload with this digest. */
  public static byte[] of(byte[] digest) {
    var stored = new byte[1 + DIGEST_BYTES];
    stored[0] = MARK;
    System.arraycopy(digest, 0, stored, 1, DIGEST_BYTES);
    return stored;
  }

  /** Returns the digest of a removed payload; empty if the payload is there. */
  public static Optional<byte[]> digestIn(byte[] stored) {
    return stored.length == 1 + DIGEST_BYTES && stored[0] == MARK
        ? Optional.of(Arrays.copyOfRange(stored, 1, stored.length))
        : Optional.empty();
  }
}
