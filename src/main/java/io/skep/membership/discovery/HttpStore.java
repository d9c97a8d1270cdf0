package io.skep.membership.discovery;

import io.skep.external.http.WebCalls;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** An HTTP client for the etcd or Consul key that holds the managers' addresses. */
record HttpStore(URI server, String key, StoreTls tls) {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(6);

  static HttpStore of(String kind, String location) {
    URI uri = URI.create((kind.endsWith("+https") ? "https://" : "http://") + location);
    if (uri.getHost() == null || uri.getUserInfo() != null || uri.getRawPath().length() < 2) {
      throw new IllegalArgumentException(kind + "/" + location + " (expected: HOST:PORT/KEY)");
    }
    return new HttpStore(
        uri,
        uri.getRawPath().substring(1),
        kind.startsWith("etcd") ? StoreTls.ETCD : StoreTls.CONSUL);
  }

  /** Authorization and body may be empty. Throws {@link FileNotFoundException} for status 404. */
  String send(String method, String path, String authorization, String body) throws IOException {
    HttpResponse<byte[]> response;
    try {
      response =
          WebCalls.sendOnce(
              tls.configure(WebCalls.builder(), System.getenv())
                  .connectTimeout(CONNECT_TIMEOUT)
                  .followRedirects(HttpClient.Redirect.NORMAL),
              request(method, path, authorization, body),
              REQUEST_TIMEOUT);
    } catch (IOException e) {
      throw new IOException(server + ": " + e.getMessage(), e);
    }
    if (response.statusCode() / 100 != 2) {
      String message = server + ": status " + response.statusCode() + " (expected: 200)";
      throw response.statusCode() == 404
          ? new FileNotFoundException(message)
          : new IOException(message);
    }
    return new String(response.body(), StandardCharsets.UTF_8);
  }

  private HttpRequest request(String method, String path, String authorization, String body)
      throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(server.resolve(path)).method(method, BodyPublishers.ofString(body));
    if (!body.isEmpty()) {
      request.header("Content-Type", "application/json");
    }
    try {
      return (authorization.isEmpty() ? request : request.header("Authorization", authorization))
          .build();
    } catch (IllegalArgumentException e) { // no cause: it quotes the token
      throw new IOException("the token has characters that no HTTP header may have");
    }
  }
}
