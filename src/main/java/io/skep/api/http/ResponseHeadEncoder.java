package io.skep.api.http;

import io.skep.api.http.message.Headers;
import io.skep.api.http.message.ResponseHead;
import io.skep.model.Release;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/** Encodes a response's status line and headers, including those a Docker Engine always sends. */
final class ResponseHeadEncoder {

  static final List<Headers.Header> COMMON_HEADERS =
      List.of(
          new Headers.Header("Api-Version", ApiVersion.MAXIMUM.toString()),
          new Headers.Header("Docker-Experimental", "false"),
          new Headers.Header("Ostype", "linux"),
          new Headers.Header("Server", "Skep/" + Release.CURRENT.version() + " (linux)"));

  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH)
          .withZone(ZoneOffset.UTC);

  private ResponseHeadEncoder() {}

  /** Without a {@code framing} header for the body's length, the body ends with the connection. */
  static byte[] encode(ApiResponse response, List<Headers.Header> framing, boolean keepAlive) {
    List<Headers.Header> headers = new ArrayList<>(COMMON_HEADERS);
    headers.add(new Headers.Header("Date", DATE.format(Instant.now())));
    response.contentType().ifPresent(type -> headers.add(new Headers.Header("Content-Type", type)));
    for (Headers.Header header : response.headers()) {
      headers.add(new Headers.Header(header.name(), inOneLine(header.value())));
    }
    headers.addAll(framing);
    if (!keepAlive) {
      headers.add(new Headers.Header("Connection", "close"));
    }
    return new ResponseHead(
            "HTTP/1.1", response.status(), reason(response.status()), new Headers(headers))
        .bytes();
  }

  /** Replaces line breaks, so that a value from a user cannot inject another header. */
  private static String inOneLine(String value) {
    return value.replace('\r', ' ').replace('\n', ' ');
  }

  static String reason(int status) {
    return StatusCodes.lookup(status).map(code -> code.reason()).orElse("Unknown");
  }
}
