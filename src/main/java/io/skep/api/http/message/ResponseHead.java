package io.skep.api.http.message;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/** The status line and headers of an HTTP response. The reason phrase may be empty. */
public record ResponseHead(String protocol, int status, String reason, Headers headers) {
  private static final Pattern STATUS_LINE =
      Pattern.compile("(?s)HTTP/1\\.\\d [1-5]\\d\\d(?: .*)?");

  static ResponseHead parse(List<String> lines) throws MalformedMessageException {
    String[] parts = lines.getFirst().split(" ", 3);
    if (!STATUS_LINE.matcher(lines.getFirst()).matches() || !Syntax.isText(lines.getFirst())) {
      throw new MalformedMessageException(
          "malformed HTTP response \"" + Syntax.quote(lines.getFirst()) + "\"");
    }
    return new ResponseHead(
        parts[0],
        Integer.parseInt(parts[1]),
        parts.length == 3 ? parts[2] : "",
        HeadLines.headers(lines));
  }

  /** Whether another response to the same request follows, as after {@code 100 Continue}. */
  public boolean isInterim() {
    return status / 100 == 1 && status != 101;
  }

  public boolean keepsAlive() {
    return HeadLines.keepsAlive(protocol, headers);
  }

  public ResponseHead withHeaders(Headers other) {
    return new ResponseHead(protocol, status, reason, other);
  }

  /** Encodes the head, including the empty line at its end. */
  public byte[] bytes() {
    return HeadLines.render(protocol + " " + status + " " + reason, headers)
        .getBytes(StandardCharsets.ISO_8859_1);
  }
}
