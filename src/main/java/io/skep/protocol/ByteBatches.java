package io.skep.protocol;

import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/** Joins the small parts of a stream while its receiver is busy, and delays none otherwise. */
public final class ByteBatches {
  /** What fits one TLS record. */
  private static final long MOST_BYTES = 16 << 10;

  private ByteBatches() {}

  /** Returns the stage that does so. If the stream fails, the bytes that wait are dropped. */
  public static Flow<ByteString, ByteString, NotUsed> flow() {
    return Flow.<ByteString>create()
        .batchWeighted(
            MOST_BYTES, bytes -> (long) bytes.size(), bytes -> bytes, ByteString::concat);
  }
}
