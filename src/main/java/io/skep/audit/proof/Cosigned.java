package io.skep.audit.proof;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds the message that a witness (a third party) signs to cosign a log checkpoint, as in C2SP
 * {@code tlog-cosignature}. Times are Unix seconds.
 */
final class Cosigned {
  private static final byte[] LABEL = "subtree/v1\n\0".getBytes(StandardCharsets.US_ASCII);
  private static final int LONGEST_NAME = 255;

  private Cosigned() {}

  static byte[] text(long time, String note) {
    return ("cosignature/v1\ntime " + time + "\n" + note).getBytes(StandardCharsets.UTF_8);
  }

  /** Throws {@link IllegalArgumentException} if a name is too long for the format. */
  static byte[] tree(String witness, long time, Checkpoint checkpoint) {
    ByteBuffer out =
        ByteBuffer.allocate(4 * LONGEST_NAME)
            .put(LABEL)
            .put(counted(witness))
            .putLong(time)
            .put(counted(checkpoint.origin()))
            .putLong(0)
            .putLong(checkpoint.size())
            .put(checkpoint.root().bytes());
    return Arrays.copyOf(out.array(), out.position());
  }

  private static byte[] counted(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > LONGEST_NAME) {
      throw new IllegalArgumentException(
          "name: " + bytes.length + " bytes (expected: at most " + LONGEST_NAME + ")");
    }
    return ByteBuffer.allocate(1 + bytes.length).put((byte) bytes.length).put(bytes).array();
  }
}
