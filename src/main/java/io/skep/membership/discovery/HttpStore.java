package io.skep.membership.discovery;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** A key in a store with an HTTP API. */
record HttpStore(URI server, String key) {
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final int LARGEST = 1 << 16;

  static HttpStore of(String kind, String where) {
    URI uri = URI.create((kind.endsWith("+https") ? "https://" : "http://") + where);
    if (uri.getHost() == null || uri.getUserInfo() != null || uri.getRawPath().length() < 2) {
      throw new IllegalArgumentException(kind + "/" + where + " (expected: HOST:PORT/KEY)");
    }
    return new HttpStore(uri, uri.getRawPath().substring(1));
  }

  /** Returns the response, if that is a success. Authorization and body may be empty. */
  String send(String method, String path, String authorization, String body) throws IOException {
    HttpURLConnection http = (HttpURLConnection) server.resolve(path).toURL().openConnection();
    try {
      http.setRequestMethod(method);
      http.setConnectTimeout(TIMEOUT_MILLIS);
      http.setReadTimeout(TIMEOUT_MILLIS);
      if (!authorization.isEmpty()) {
        http.setRequestProperty("Authorization", authorization);
      }
      if (!body.isEmpty()) {
        http.setDoOutput(true);
        http.setRequestProperty("Content-Type", "application/json");
        http.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      }
      return new String(http.getInputStream().readNBytes(LARGEST), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new IOException(server + ": " + e, e);
    } finally {
      http.disconnect();
    }
  }
}
