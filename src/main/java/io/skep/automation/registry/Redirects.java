package io.skep.automation.registry;

import io.skep.external.http.WebCalls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Sends requests to a registry and follows redirects. Credentials go only to their intended origin,
 * and never over plain HTTP unless the registry is configured as insecure.
 */
record Redirects(HttpClient http, boolean insecure) {
  private static final Set<Integer> REDIRECT_STATUSES = Set.of(301, 302, 303, 307, 308);
  private static final int MAX_REDIRECTS = 5;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

  /** Returns all responses in order; the last one is not a redirect. */
  List<HttpResponse<byte[]>> send(HttpRequest.Builder builder)
      throws IOException, InterruptedException {
    HttpRequest request = builder.header("User-Agent", "skep").build();
    List<HttpResponse<byte[]>> responses = new ArrayList<>();
    while (responses.size() <= MAX_REDIRECTS) {
      if (!insecure && !"https".equalsIgnoreCase(request.uri().getScheme())) {
        throw new IOException("it leads to plain HTTP at " + request.uri().getHost());
      }
      HttpResponse<byte[]> response = WebCalls.send(http, request, REQUEST_TIMEOUT);
      responses.add(response);
      Optional<String> location = response.headers().firstValue("Location");
      if (!REDIRECT_STATUSES.contains(response.statusCode()) || location.isEmpty()) {
        return responses;
      }
      request = redirected(request, location.get());
    }
    throw new IOException("it redirects more than " + MAX_REDIRECTS + " times");
  }

  private static HttpRequest redirected(HttpRequest request, String location) throws IOException {
    URI next = request.uri().resolve(location);
    boolean sameOrigin = isSameOrigin(request.uri(), next);
    if (!sameOrigin && request.method().equals("POST")) {
      throw new IOException("it redirects the identity token to " + next.getHost());
    }
    return HttpRequest.newBuilder(
            request, (name, value) -> sameOrigin || !name.equalsIgnoreCase("Authorization"))
        .uri(next)
        .build();
  }

  static boolean isSameOrigin(URI one, URI other) {
    return one.getScheme().equalsIgnoreCase(other.getScheme())
        && one.getHost().equalsIgnoreCase(other.getHost())
        && effectivePort(one) == effectivePort(other);
  }

  static int effectivePort(URI uri) {
    int defaultPort = "https".equalsIgnoreCase(uri.getScheme()) ? 443 : 80;
    return uri.getPort() < 0 ? defaultPort : uri.getPort();
  }
}
