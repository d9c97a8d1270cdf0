package io.skep.api.http;

import io.skep.api.http.message.ByteOutput;
import io.skep.api.http.message.Headers;
import java.io.IOException;
import java.util.List;
import org.apache.pekko.util.ByteString;

/** Writes a response whose body is fully in memory. */
final class BufferedResponseWriter {
  private static final int NO_CONTENT = 204;
  private static final int NOT_MODIFIED = 304;

  /** The JDK copies each write to an off-heap buffer and caches it, so writes are kept small. */
  private static final int MAX_WRITE_BYTES = 256 << 10;

  private BufferedResponseWriter() {}

  /** Writes the head and the body, in a single write if they are short. */
  static void write(
      ByteOutput to, String method, ApiResponse response, ByteString body, boolean keepAlive)
      throws IOException {
    boolean bodiless = response.status() == NO_CONTENT || response.status() == NOT_MODIFIED;
    byte[] head =
        ResponseHeadEncoder.encode(
            response,
            bodiless
                ? List.of()
                : List.of(new Headers.Header("Content-Length", Integer.toString(body.size()))),
            keepAlive);
    ByteString all =
        ByteString.fromArrayUnsafe(head)
            .concat(bodiless || method.equals("HEAD") ? ByteString.emptyByteString() : body);
    for (int from = 0; from < all.size(); from += MAX_WRITE_BYTES) {
      to.write(all.slice(from, Math.min(all.size(), from + MAX_WRITE_BYTES)).toArrayUnsafe());
    }
  }
}
