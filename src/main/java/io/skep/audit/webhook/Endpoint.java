package io.skep.audit.webhook;

import io.skep.audit.history.CloudEvents;
import io.skep.external.http.WebCalls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** Sends signed messages to a webhook, as described by Standard Webhooks 1.0. */
final class Endpoint {
  /** Covers a whole attempt; the standard recommends 15 to 30 seconds. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

  /** Holds the HTTP client of all endpoints, so that it is created on first use. */
  private static final class ClientHolder {
    static final HttpClient SHARED = WebCalls.builder().build();
  }

  private final URI url;
  private final SigningKey key;
  private final InstantSource clock;

  Endpoint(URI url, SigningKey key, InstantSource clock) {
    this.url = url;
    this.key = key;
    this.clock = clock;
  }

  /** Posts a message, whose ID is the same for each attempt. Ignores the response's body. */
  Attempt send(String id, byte[] body) throws InterruptedException {
    Instant now = clock.instant();
    HttpRequest request =
        HttpRequest.newBuilder(url)
            .header("Content-Type", CloudEvents.EVENT_MEDIA_TYPE + "; charset=utf-8")
            .header("User-Agent", "Skep")
            .header("webhook-id", id)
            .header("webhook-timestamp", Long.toString(now.getEpochSecond()))
            .header("webhook-signature", key.sign(id, now.getEpochSecond(), body))
            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
            .build();
    try {
      HttpResponse<Void> response =
          WebCalls.send(
              ClientHolder.SHARED,
              request,
              HttpResponse.BodyHandlers.discarding(),
              REQUEST_TIMEOUT);
      String retryAfter = response.headers().firstValue("Retry-After").orElse("");
      return Attempt.ofResponse(response.statusCode(), retryAfter, now);
    } catch (IOException failed) {
      return Attempt.failed(String.valueOf(failed.getMessage()));
    }
  }
}
