package io.skep.automation.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.external.http.WebCalls;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Evaluates PromQL queries on the server at the URL, which is empty if none is configured. */
record Prometheus(String url) {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

  /** Returns the one number that the query yields, as a scalar or a single series. Blocks. */
  double value(String query) throws IOException {
    if (url.isEmpty()) {
      throw new IOException("the leader has no setting skep.autoscale.prometheus");
    }
    try {
      String path = "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8);
      URI uri = URI.create(url.replaceFirst("/$", "") + path);
      return number(
          WebCalls.sendOnce(
              WebCalls.builder(), HttpRequest.newBuilder(uri).build(), QUERY_TIMEOUT));
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException("Prometheus has no answer to " + query + ": " + e.getMessage(), e);
    }
  }

  private static double number(HttpResponse<byte[]> response) throws IOException {
    JsonNode body;
    try {
      body = PlainJson.MAPPER.readTree(response.body());
    } catch (JacksonException e) {
      throw new IOException("status " + response.statusCode() + " without JSON", e);
    }
    if (body.hasNonNull("error")) {
      throw new IOException(body.path("error").asText());
    }
    JsonNode result = body.at("/data/result");
    JsonNode value = result.size() == 1 ? result.at("/0/value/1") : result.path(1);
    double number = value.asDouble(Double.NaN);
    if (!Double.isFinite(number)) {
      String found = value.isTextual() ? value.asText() : result.size() + " series";
      throw new IOException(found + " (expected: one number)");
    }
    return number;
  }
}
