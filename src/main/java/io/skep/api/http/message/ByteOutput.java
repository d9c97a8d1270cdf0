package io.skep.api.http.message;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A sink for bytes. */
@FunctionalInterface
public interface ByteOutput {

  /** Writes all remaining bytes of the buffer; blocks as long as necessary. */
  void write(ByteBuffer bytes) throws IOException;

  default void write(byte[] bytes) throws IOException {
    write(ByteBuffer.wrap(bytes));
  }
}
