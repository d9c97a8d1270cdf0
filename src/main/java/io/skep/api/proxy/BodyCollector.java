package io.skep.api.proxy;

import io.skep.api.http.message.ByteOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/** Collects the body of a response from Docker Engine, up to a maximum size. */
final class BodyCollector implements ByteOutput {

  /** Limit for a response that is read into memory; enough for thousands of containers. */
  static final int MAX_BYTES = 256 << 20;

  private final ByteStringBuilder bytes = new ByteStringBuilder();

  @Override
  public void write(ByteBuffer chunk) throws IOException {
    if (bytes.length() + chunk.remaining() > MAX_BYTES) {
      throw new IOException("the engine's answer is longer than " + MAX_BYTES + " bytes");
    }
    bytes.append(ByteString.fromByteBuffer(chunk));
  }

  ByteString result() {
    return bytes.result();
  }
}
