package io.skep.api.automation;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.automation.Scaling.Metric;
import io.skep.api.exec.NodeEngines;
import io.skep.api.exec.TaskContainer;
import io.skep.api.http.ApiException;
import io.skep.api.http.Json;
import io.skep.api.proxy.EngineClient;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.util.ByteString;

/**
 * Measures the load of a service. Blocks, and throws {@link ApiException} rather than guess.
 *
 * @param prometheus its URL; empty if there is none
 */
public record LoadMeter(NodeEngines engines, String prometheus) {
  private static final int SAMPLE = 10;

  /** Returns the load of all running tasks together, from a random sample of them. */
  Map<Metric, Double> totals(Scaling scaling, List<TaskContainer> running) {
    Map<Metric, Double> totals = new EnumMap<>(Metric.class);
    if (!scaling.query().isEmpty()) {
      totals.put(Metric.QUERY, query(scaling.query()));
    }
    if (totals.size() < scaling.targets().size()) {
      List<TaskContainer> shuffled = new ArrayList<>(running);
      Collections.shuffle(shuffled);
      List<JsonNode> stats =
          shuffled.stream()
              .limit(SAMPLE)
              .map(
                  each ->
                      CompletableFuture.supplyAsync(() -> stats(each), Thread::startVirtualThread))
              .toList()
              .stream()
              .map(ApiException::await)
              .toList();
      totals.put(
          Metric.CPU,
          running.size() * stats.stream().mapToDouble(LoadMeter::cpu).average().orElse(0));
      totals.put(
          Metric.MEMORY,
          running.size() * stats.stream().mapToDouble(LoadMeter::memory).average().orElse(0));
      totals.keySet().retainAll(scaling.targets().keySet());
    }
    return totals;
  }

  private JsonNode stats(TaskContainer container) {
    EngineClient.Answer answer =
        EngineClient.call(
            engines.of(container.node()),
            "GET",
            "/containers/" + container.name() + "/stats?stream=false",
            ByteString.emptyByteString());
    try {
      JsonNode stats = Json.tree(answer.body());
      if (stats.at("/precpu_stats/cpu_usage/total_usage").asLong() == 0) {
        throw new IOException("the engine has none");
      }
      return stats;
    } catch (IOException e) {
      throw new ApiException(502, "no statistics of " + container.name() + ": " + e.getMessage());
    }
  }

  private static double cpu(JsonNode stats) {
    long used =
        stats.at("/cpu_stats/cpu_usage/total_usage").asLong()
            - stats.at("/precpu_stats/cpu_usage/total_usage").asLong();
    return 100.0
        * used
        / Math.max(
            1,
            Duration.between(
                    Instant.parse(stats.path("preread").asText()),
                    Instant.parse(stats.path("read").asText()))
                .toNanos());
  }

  private static double memory(JsonNode stats) {
    return (stats.at("/memory_stats/usage").asDouble()
            - stats.at("/memory_stats/stats/inactive_file").asDouble())
        / (1 << 20);
  }

  private double query(String query) {
    if (prometheus.isEmpty()) {
      throw new ApiException(400, "the leader has no setting skep.autoscale.prometheus");
    }
    URI uri =
        URI.create(
            prometheus.replaceFirst("/$", "")
                + "/api/v1/query?query="
                + URLEncoder.encode(query, StandardCharsets.UTF_8));
    try (HttpClient http = HttpClient.newHttpClient()) {
      JsonNode answer =
          Json.tree(
              ByteString.fromString(
                  ApiException.await(
                          http.sendAsync(
                              HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(10)).build(),
                              HttpResponse.BodyHandlers.ofString()))
                      .body()));
      JsonNode result = answer.at("/data/result");
      double value =
          (result.size() == 1 ? result.at("/0/value/1") : result.path(1)).asDouble(Double.NaN);
      if (!Double.isFinite(value)) {
        throw new IOException(
            answer.path("error").asText(result.size() + " series (expected: one number)"));
      }
      return value;
    } catch (IOException e) {
      throw new ApiException(502, "Prometheus has no answer to " + query + ": " + e.getMessage());
    }
  }
}
