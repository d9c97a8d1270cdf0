package io.skep.api.http.message;

import java.util.List;

/** How the end of a message body is determined (RFC 9112, section 6.3). */
public sealed interface BodyFraming {

  /** A body with a known length in bytes, 0 if there is none. */
  record Length(long bytes) implements BodyFraming {}

  record Chunked() implements BodyFraming {}

  /** The body ends when the peer closes the connection; for responses only. */
  record UntilClose() implements BodyFraming {}

  BodyFraming NONE = new Length(0);

  static BodyFraming of(RequestHead head) throws MalformedMessageException {
    return declared(head.protocol(), head.headers(), NONE);
  }

  static BodyFraming of(String method, ResponseHead head) throws MalformedMessageException {
    int status = head.status();
    if (method.equals("HEAD") || status / 100 == 1 || status == 204 || status == 304) {
      return NONE;
    }
    return declared(head.protocol(), head.headers(), new UntilClose());
  }

  /** Reads the framing headers, and rejects ambiguous ones, which allow request smuggling. */
  private static BodyFraming declared(String protocol, Headers headers, BodyFraming otherwise)
      throws MalformedMessageException {
    List<String> lengths = headers.values("Content-Length").distinct().toList();
    if (!isChunked(headers)) {
      return lengths.isEmpty() ? otherwise : length(lengths);
    }
    if (!lengths.isEmpty()) {
      throw new MalformedMessageException("both Transfer-Encoding and Content-Length were sent");
    }
    if (protocol.equals("HTTP/1.0")) {
      throw new MalformedMessageException(
          "Transfer-Encoding was sent with HTTP/1.0 (expected: HTTP/1.1, or Content-Length)");
    }
    return new Chunked();
  }

  private static boolean isChunked(Headers headers) throws MalformedMessageException {
    List<String> codings = headers.values("Transfer-Encoding").toList();
    if (codings.isEmpty()) {
      return false;
    }
    if (codings.size() > 1 || !codings.getFirst().equalsIgnoreCase("chunked")) {
      throw new MalformedMessageException(
          "unsupported transfer encoding: " + Syntax.quote(codings.toString()));
    }
    return true;
  }

  private static BodyFraming length(List<String> lengths) throws MalformedMessageException {
    if (lengths.size() > 1 || !lengths.getFirst().matches("\\d{1,18}")) {
      throw new MalformedMessageException("bad Content-Length " + Syntax.quote(lengths.toString()));
    }
    return new Length(Long.parseLong(lengths.getFirst()));
  }
}
