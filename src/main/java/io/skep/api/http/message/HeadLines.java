package io.skep.api.http.message;

import java.util.ArrayList;
import java.util.List;

/** Converts between headers and the lines of an HTTP message's head (start line and headers). */
final class HeadLines {

  private HeadLines() {}

  /** Parses all lines except the first. */
  static Headers headers(List<String> lines) throws MalformedMessageException {
    List<Headers.Header> headers = new ArrayList<>(lines.size());
    for (String line : lines.subList(1, lines.size())) {
      int colon = line.indexOf(':');
      if (colon < 0 || !Syntax.isToken(line.substring(0, colon)) || !Syntax.isText(line)) {
        throw new MalformedMessageException("malformed MIME header line: " + Syntax.quote(line));
      }
      headers.add(new Headers.Header(line.substring(0, colon), line.substring(colon + 1).strip()));
    }
    return new Headers(headers);
  }

  static boolean keepsAlive(String protocol, Headers headers) {
    return protocol.equals("HTTP/1.0")
        ? headers.hasToken("Connection", "keep-alive")
        : !headers.hasToken("Connection", "close");
  }

  /** Renders a head. Rejects or replaces line breaks, so client input cannot inject headers. */
  static String render(String first, Headers headers) {
    if (!Syntax.isText(first)) {
      throw new IllegalArgumentException(
          "first line: " + Syntax.quote(first) + " (expected: no control characters)");
    }
    StringBuilder text = new StringBuilder(512).append(first).append("\r\n");
    for (Headers.Header header : headers.all()) {
      String value = header.value().replace('\r', ' ').replace('\n', ' ');
      text.append(header.name()).append(": ").append(value).append("\r\n");
    }
    return text.append("\r\n").toString();
  }
}
