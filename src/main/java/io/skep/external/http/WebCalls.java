package io.skep.external.http;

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
 * Sends HTTP requests with a timeout and a size limit. The timeout covers the whole exchange,
 * whereas the JDK's own ends with the response headers. All methods block, and the message of each
 * {@link IOException} can be shown to users.
 */
public final class WebCalls {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final long MAX_RESPONSE_BYTES = 1 << 20;

  private WebCalls() {}

  /** Returns a builder for an HTTP/1.1 client that trusts the host's CAs and ignores redirects. */
  public static HttpClient.Builder builder() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(CONNECT_TIMEOUT)
        .sslContext(HostTrustManager.shared().context());
  }

  /** Like {@link #send}, with a single-use client. An interrupt leaves the thread's flag set. */
  public static HttpResponse<byte[]> sendOnce(
      HttpClient.Builder builder, HttpRequest request, Duration timeout) throws IOException {
    HttpClient client = builder.build();
    try {
      return send(client, request, timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped");
    } finally {
      client.shutdownNow();
    }
  }

  /** Sends a request, and reads a response of up to 1 MiB. */
  public static HttpResponse<byte[]> send(HttpClient client, HttpRequest request, Duration timeout)
      throws IOException, InterruptedException {
    return send(
        client,
        request,
        BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES),
        timeout);
  }

  public static <T> HttpResponse<T> send(
      HttpClient client, HttpRequest request, BodyHandler<T> body, Duration timeout)
      throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<T>> response = client.sendAsync(request, body);
    try {
      return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new HttpTimeoutException("no answer within " + timeout.toSeconds() + " s");
    } catch (ExecutionException e) {
      throw new IOException(errorMessage(e.getCause()), e.getCause());
    } finally {
      response.cancel(true);
    }
  }

  private static String errorMessage(@Nullable Throwable failure) {
    if (failure instanceof ConnectException) {
      return "cannot connect";
    }
    String message = failure instanceof IOException ? failure.getMessage() : null;
    return message == null ? String.valueOf(failure) : message;
  }
}
