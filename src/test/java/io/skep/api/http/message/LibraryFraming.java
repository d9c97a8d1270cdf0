package io.skep.api.http.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentLengthStrategy;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.impl.DefaultContentLengthStrategy;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;
import org.apache.hc.core5.http.impl.io.ContentLengthInputStream;
import org.apache.hc.core5.http.impl.io.DefaultHttpRequestParser;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.apache.hc.core5.http.impl.io.IdentityInputStream;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import org.apache.hc.core5.http.io.SessionInputBuffer;
import org.apache.hc.core5.http.message.MessageSupport;

/** Reads messages with Apache HttpCore, as a second opinion on where they end. */
final class LibraryFraming {
  private LibraryFraming() {}

  /**
   * What a parser has made of the first message of an input.
   *
   * @param start the method of a request, or the status of a response
   * @param end the number of bytes that belong to the message
   */
  record Reading(String start, String body, int end) {}

  /** Reads the first message; empty if the library refuses it. Responses answer a GET. */
  static Optional<Reading> first(String input, boolean isRequest) {
    InputStream in = new ByteArrayInputStream(input.getBytes(ISO_8859_1));
    SessionInputBuffer buffer = new SessionInputBufferImpl(1_024);
    try {
      String start;
      long length;
      if (isRequest) {
        ClassicHttpRequest request = new DefaultHttpRequestParser().parse(buffer, in);
        if (request == null) {
          return Optional.empty();
        }
        start = request.getMethod();
        length = DefaultContentLengthStrategy.INSTANCE.determineLength(request);
        length = length == ContentLengthStrategy.UNDEFINED ? 0 : length;
      } else {
        ClassicHttpResponse response = new DefaultHttpResponseParser().parse(buffer, in);
        if (response == null) {
          return Optional.empty();
        }
        start = Integer.toString(response.getCode());
        length =
            MessageSupport.canResponseHaveBody("GET", response)
                ? DefaultContentLengthStrategy.INSTANCE.determineLength(response)
                : 0;
      }
      String body = new String(body(length, buffer, in).readAllBytes(), ISO_8859_1);
      return Optional.of(
          new Reading(start, body, input.length() - in.available() - buffer.length()));
    } catch (IOException | HttpException | IllegalArgumentException refused) {
      return Optional.empty();
    }
  }

  private static InputStream body(long length, SessionInputBuffer buffer, InputStream in) {
    if (length == ContentLengthStrategy.CHUNKED) {
      return new ChunkedInputStream(buffer, in);
    }
    return length == ContentLengthStrategy.UNDEFINED
        ? new IdentityInputStream(buffer, in)
        : new ContentLengthInputStream(buffer, in, length);
  }
}
