package io.skep.api.http;

import io.skep.api.http.message.ByteOutput;
import io.skep.api.http.message.Headers;
import java.io.IOException;
import java.util.List;
import org.apache.pekko.util.ByteString;

/** Encodes responses with a complete body. */
final class WholeAnswer {
  private static final int NO_CONTENT = 204;
  private static final int NOT_MODIFIED = 304;

  /** The JDK copies what is written at once to memory outside the heap, and keeps that. */
  private static final int PIECE = 256 << 10;

  private WholeAnswer() {}

  /** Writes head and body, a short one at once. */
  static void write(ByteOutput to, String method, ApiResponse answer, ByteString body, boolean keep)
      throws IOException {
    boolean bodiless = answer.status() == NO_CONTENT || answer.status() == NOT_MODIFIED;
    byte[] head =
        AnswerHead.bytes(
            answer,
            bodiless
                ? List.of()
                : List.of(new Headers.Header("Content-Length", Integer.toString(body.size()))),
            keep);
    ByteString all =
        ByteString.fromArrayUnsafe(head)
            .concat(bodiless || method.equals("HEAD") ? ByteString.emptyByteString() : body);
    for (int from = 0; from < all.size(); from += PIECE) {
      to.write(all.slice(from, Math.min(all.size(), from + PIECE)).toArrayUnsafe());
    }
  }
}
