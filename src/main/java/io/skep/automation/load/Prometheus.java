package io.skep.automation.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Objects;

/**
 * Evaluates queries.
 *
 * @param url that of the server; empty if there is none
 */
record Prometheus(String url) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /** In bytes; one number takes a few hundred. */
  private static final long LARGEST = 1 << 20;

  /** Returns the one number that the query yields, as a scalar or a single series. Blocks. */
  double value(String query) throws IOException, InterruptedException {
    if (url.isEmpty()) {
      throw new IOException("the leader has no setting skep.autoscale.prometheus");
    }
    try (HttpClient http = HttpClient.newHttpClient()) {
      String path = "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8);
      URI uri = URI.create(url.replaceFirst("/$", "") + path);
      return number(
          http.send(
              HttpRequest.newBuilder(uri).timeout(PATIENCE).build(),
              BodyHandlers.limiting(BodyHandlers.ofByteArray(), LARGEST)));
    } catch (IOException | IllegalArgumentException e) {
      String why = Objects.requireNonNullElse(e.getMessage(), "it cannot be reached");
      throw new IOException("Prometheus has no answer to " + query + ": " + why, e);
    }
  }

  private static double number(HttpResponse<byte[]> response) throws IOException {
    JsonNode answer;
    try {
      answer = JSON.readTree(response.body());
    } catch (JacksonException e) {
      throw new IOException("status " + response.statusCode() + " without JSON", e);
    }
    if (answer.hasNonNull("error")) {
      throw new IOException(answer.path("error").asText());
    }
    JsonNode result = answer.at("/data/result");
    JsonNode value = result.size() == 1 ? result.at("/0/value/1") : result.path(1);
    double number = value.asDouble(Double.NaN);
    if (!Double.isFinite(number)) {
      String found = value.isTextual() ? value.asText() : result.size() + " series";
      throw new IOException(found + " (expected: one number)");
    }
    return number;
  }
}
