package io.skep.api.proxy;

import io.skep.api.http.message.ByteOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/** Collects the body of a response, up to a maximum size. */
final class ByteStrings implements ByteOutput {

  /** Limit for a response that is read into memory; enough for thousands of containers. */
  static final int MOST = 256 << 20;

  private final ByteStringBuilder bytes = new ByteStringBuilder();

  @Override
  public void write(ByteBuffer piece) throws IOException {
    if (bytes.length() + piece.remaining() > MOST) {
      throw new IOException("the engine's answer is longer than " + MOST + " bytes");
    }
    bytes.append(ByteString.fromByteBuffer(piece));
  }

  ByteString all() {
    return bytes.result();
  }
}
