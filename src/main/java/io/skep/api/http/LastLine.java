package io.skep.api.http;

import io.skep.api.http.message.ByteOutput;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.apache.pekko.util.ByteString;

/** Retains the last non-empty line written to it, truncated to a maximum length. */
final class LastLine implements ByteOutput {

  private static final int MAX_LINE_BYTES = 1 << 20;

  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private boolean complete;

  @Override
  public void write(ByteBuffer bytes) {
    while (bytes.hasRemaining()) {
      byte next = bytes.get();
      if (next == '\n' || next == '\r') {
        complete = true;
        continue;
      }
      if (complete) {
        line.reset();
        complete = false;
      }
      if (line.size() < MAX_LINE_BYTES) {
        line.write(next);
      }
    }
  }

  ByteString bytes() {
    return ByteString.fromArrayUnsafe(line.toByteArray());
  }
}
