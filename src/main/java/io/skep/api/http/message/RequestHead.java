package io.skep.api.http.message;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** The head of a request: its first line and headers. The protocol is HTTP/1.1 or HTTP/1.0. */
public record RequestHead(String method, String target, String protocol, Headers headers) {

  static RequestHead parse(List<String> lines) throws MalformedMessageException {
    String[] parts = lines.getFirst().split(" ", -1);
    if (parts.length != 3 || !Syntax.isToken(parts[0]) || !isTarget(parts[1])) {
      throw new MalformedMessageException(
          "malformed HTTP request \"" + Syntax.quote(lines.getFirst()) + "\"");
    }
    if (!parts[2].equals("HTTP/1.1") && !parts[2].equals("HTTP/1.0")) {
      throw new MalformedMessageException(
          "malformed HTTP version \"" + Syntax.quote(parts[2]) + "\"");
    }
    return new RequestHead(parts[0], parts[1], parts[2], HeadLines.headers(lines));
  }

  private static boolean isTarget(String text) {
    return !text.isEmpty() && Syntax.isText(text) && text.indexOf('\t') < 0;
  }

  public RequestHead withTarget(String other) {
    return new RequestHead(method, other, protocol, headers);
  }

  public boolean keepsAlive() {
    return HeadLines.keepsAlive(protocol, headers);
  }

  /** Encodes the head, including the empty line at its end. */
  public byte[] bytes() {
    return HeadLines.render(method + " " + target + " " + protocol, headers)
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  public RequestHead withHeaders(Headers other) {
    return new RequestHead(method, target, protocol, other);
  }
}
