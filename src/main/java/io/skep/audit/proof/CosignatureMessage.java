package io.skep.audit.proof;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds the message that a witness (a third party) signs to cosign a log checkpoint, as in C2SP
 * {@code tlog-cosignature}. Times are Unix seconds.
 */
final class CosignatureMessage {
  private static final byte[] LABEL = "subtree/v1\n\0".getBytes(StandardCharsets.US_ASCII);
  private static final int MAX_NAME_BYTES = 255;

  private CosignatureMessage() {}

  static byte[] forEd25519(long time, String note) {
    return ("cosignature/v1\ntime " + time + "\n" + note).getBytes(StandardCharsets.UTF_8);
  }

  /** Throws {@link IllegalArgumentException} if a name is too long for the format. */
  static byte[] forMlDsa(String witness, long time, Checkpoint checkpoint) {
    ByteBuffer out =
        ByteBuffer.allocate(4 * MAX_NAME_BYTES)
            .put(LABEL)
            .put(lengthPrefixed(witness))
            .putLong(time)
            .put(lengthPrefixed(checkpoint.origin()))
            .putLong(0) // the subtree's start: a checkpoint covers the whole tree
            .putLong(checkpoint.size())
            .put(checkpoint.root().bytes());
    return Arrays.copyOf(out.array(), out.position());
  }

  private static byte[] lengthPrefixed(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "name: " + bytes.length + " bytes (expected: at most " + MAX_NAME_BYTES + ")");
    }
    return ByteBuffer.allocate(1 + bytes.length).put((byte) bytes.length).put(bytes).array();
  }
}
