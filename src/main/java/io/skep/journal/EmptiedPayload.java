package io.skep.journal;

import java.util.Arrays;
import java.util.Optional;

/**
 * The marker stored in place of an event payload that history retention has removed: a zero byte
 * and the payload's SHA-256. Encrypted payloads start with their key number, which is never zero.
 */
public final class EmptiedPayload {
  public static final int DIGEST_BYTES = 32;

  private static final int MARKER_BYTE = 0;

  private EmptiedPayload() {}

  public static byte[] of(byte[] digest) {
    var stored = new byte[1 + DIGEST_BYTES];
    stored[0] = MARKER_BYTE;
    System.arraycopy(digest, 0, stored, 1, DIGEST_BYTES);
    return stored;
  }

  /** Returns the digest if the bytes are such a marker; empty if they are a real payload. */
  public static Optional<byte[]> digestIn(byte[] stored) {
    return stored.length == 1 + DIGEST_BYTES && stored[0] == MARKER_BYTE
        ? Optional.of(Arrays.copyOfRange(stored, 1, stored.length))
        : Optional.empty();
  }
}
