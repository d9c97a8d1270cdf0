package io.skep.api.proxy;

import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.message.Headers;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** Forwards buffered requests to Docker Engine, and converts its responses. */
public final class RelayedRequests {

  /** Headers that concern only one connection, or that are recomputed from the body. */
  private static final Set<String> DROPPED_REQUEST_HEADERS =
      Set.of("host", "content-length", "transfer-encoding", "connection", "expect");

  /** Response headers that Skep's server sets itself. */
  private static final Set<String> DROPPED_RESPONSE_HEADERS =
      Set.of(
          "api-version",
          "docker-experimental",
          "ostype",
          "server",
          "date",
          "content-length",
          "content-type",
          "transfer-encoding",
          "connection");

  private RelayedRequests() {}

  /** Sends the request with this query and body, at an API version that the engine supports. */
  static CompletionStage<EngineClient.Response> send(
      EngineProxy engineProxy, ApiRequest request, String query, ByteString body) {
    String target = request.path() + (query.isEmpty() ? "" : "?" + query);
    return engineProxy.send(
        request.method(),
        request.version(),
        target,
        without(request.headers(), DROPPED_REQUEST_HEADERS),
        body);
  }

  public static ApiResponse toResponse(EngineClient.Response answer) {
    return new ApiResponse(
        answer.head().status(),
        answer.head().headers().value("Content-Type"),
        without(answer.head().headers(), DROPPED_RESPONSE_HEADERS).all(),
        new ApiResponse.InMemory(answer.body()));
  }

  private static Headers without(Headers headers, Set<String> names) {
    List<Headers.Header> remaining =
        headers.all().stream()
            .filter(header -> !names.contains(header.name().toLowerCase(Locale.ROOT)))
            .toList();
    return new Headers(remaining);
  }
}
