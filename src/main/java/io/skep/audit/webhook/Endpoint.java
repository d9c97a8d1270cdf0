package io.skep.audit.webhook;

import io.skep.audit.history.CloudEvents;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Sends signed messages to a webhook, as described by Standard Webhooks 1.0. */
final class Endpoint {
  private static final Duration CONNECT = Duration.ofSeconds(10);

  /** The limit for a whole attempt; the standard recommends 15 to 30 seconds. */
  private static final Duration ANSWER = Duration.ofSeconds(20);

  /** Shared by all endpoints, and created when the first one is used. */
  private static final class Client {
    static final HttpClient SHARED =
        HttpClient.newBuilder()
            .connectTimeout(CONNECT)
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .build();
  }

  private final URI url;
  private final SigningKey key;
  private final InstantSource clock;

  Endpoint(URI url, SigningKey key, InstantSource clock) {
    this.url = url;
    this.key = key;
    this.clock = clock;
  }

  /**
   * Sends a message and waits for the response, of which only the head is used.
   *
   * @param id the same for each attempt
   */
  Attempt send(String id, byte[] body) throws InterruptedException {
    Instant now = clock.instant();
    HttpRequest request =
        HttpRequest.newBuilder(url)
            .header("Content-Type", CloudEvents.EVENT + "; charset=utf-8")
            .header("User-Agent", "Skep")
            .header("webhook-id", id)
            .header("webhook-timestamp", Long.toString(now.getEpochSecond()))
            .header("webhook-signature", key.sign(id, now.getEpochSecond(), body))
            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
            .build();
    CompletableFuture<HttpResponse<Void>> answer =
        Client.SHARED.sendAsync(request, HttpResponse.BodyHandlers.discarding());
    try {
      HttpResponse<Void> response = answer.get(ANSWER.toMillis(), TimeUnit.MILLISECONDS);
      String retryAfter = response.headers().firstValue("Retry-After").orElse("");
      return Attempt.answered(response.statusCode(), retryAfter, now);
    } catch (TimeoutException late) {
      return Attempt.failed("no answer within " + ANSWER.toSeconds() + " s");
    } catch (ExecutionException failed) {
      return Attempt.failed(words(failed.getCause()));
    } finally {
      answer.cancel(true);
    }
  }

  private static String words(@Nullable Throwable failure) {
    if (failure instanceof ConnectException) {
      return "cannot connect";
    }
    String message = failure instanceof IOException ? failure.getMessage() : null;
    return message == null ? String.valueOf(failure) : message;
  }
}
