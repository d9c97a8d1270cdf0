package io.skep.protocol.web;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests with a limit on time and size. The time is that of the whole exchange, whereas the
 * JDK's own timeout ends with the head of the response. All methods block, and the message of each
 * {@link IOException} is fit for users.
 */
public final class WebCalls {
  private static final Duration CONNECT = Duration.ofSeconds(10);
  private static final long LARGEST_BYTES = 1 << 20;

  private WebCalls() {}

  /**
   * Returns the builder of a client that speaks HTTP/1.1, trusts the host's CAs and follows no
   * redirects.
   */
  public static HttpClient.Builder builder() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(CONNECT)
        .sslContext(HostTrust.shared().context());
  }

  /**
   * Sends a request with a client of its own, and reads a response of up to 1 MiB.
   *
   * @throws InterruptedIOException if the thread is interrupted, which it remains
   */
  public static HttpResponse<byte[]> once(
      HttpClient.Builder builder, HttpRequest request, Duration limit) throws IOException {
    HttpClient client = builder.build();
    try {
      return send(client, request, limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped");
    } finally {
      client.shutdownNow();
    }
  }

  /** Sends a request, and reads a response of up to 1 MiB. */
  public static HttpResponse<byte[]> send(HttpClient client, HttpRequest request, Duration limit)
      throws IOException, InterruptedException {
    return send(
        client, request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), LARGEST_BYTES), limit);
  }

  /** Sends a request, and gives the body of the response to a handler. */
  public static <T> HttpResponse<T> send(
      HttpClient client, HttpRequest request, BodyHandler<T> body, Duration limit)
      throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<T>> answer = client.sendAsync(request, body);
    try {
      return answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      throw new HttpTimeoutException("no answer within " + limit.toSeconds() + " s");
    } catch (ExecutionException failed) {
      throw new IOException(words(failed.getCause()), failed.getCause());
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
