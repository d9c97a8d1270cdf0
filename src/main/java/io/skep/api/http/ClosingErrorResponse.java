package io.skep.api.http;

import java.nio.charset.StandardCharsets;
import org.apache.pekko.util.ByteString;

/** Encodes an error response that does not come from a handler and that closes the connection. */
final class ClosingErrorResponse {

  private ClosingErrorResponse() {}

  static byte[] encode(ApiException refusal) {
    ApiResponse response = ApiResponse.error(refusal.status(), refusal.message());
    ByteString body =
        switch (response.body()) {
          case ApiResponse.InMemory(ByteString bytes) -> bytes;
          case ApiResponse.Streamed streamed ->
              throw new IllegalStateException("body: " + streamed);
        };
    String head =
        "HTTP/1.1 "
            + refusal.status()
            + " "
            + ResponseHeadEncoder.reason(refusal.status())
            + "\r\nApi-Version: "
            + ApiVersion.MAXIMUM
            + "\r\nContent-Type: application/json\r\nContent-Length: "
            + body.size()
            + "\r\nConnection: close\r\n\r\n";
    return ByteString.fromString(head, StandardCharsets.US_ASCII).concat(body).toArrayUnsafe();
  }
}
