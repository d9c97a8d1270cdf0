package io.skep.automation.load;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;

/**
 * A container's usage as {@code docker stats} shows it: CPU in percent of a core, and memory in
 * MiB, without the inactive page cache.
 */
record TaskUsage(double cpu, double memory) {
  private static final String TOTAL_USAGE = "/cpu_usage/total_usage";

  /** Parses Docker's statistics. Throws for a stopped container, whose statistics are empty. */
  static TaskUsage of(byte[] statistics) throws IOException {
    try {
      JsonNode stats = PlainJson.MAPPER.readTree(statistics);
      double before = stats.at("/precpu_stats" + TOTAL_USAGE).asDouble();
      double used = stats.at("/cpu_stats" + TOTAL_USAGE).asDouble() - before;
      if (before == 0 || used < 0) {
        throw new IOException("its engine reports no statistics");
      }
      Duration span =
          Duration.between(
              Instant.parse(stats.path("preread").asText()),
              Instant.parse(stats.path("read").asText()));
      if (!span.isPositive()) {
        throw new IOException("the clock of its node was set back");
      }
      JsonNode details = stats.at("/memory_stats/stats");
      // cgroup v1 has total_inactive_file; v2 has inactive_file.
      double inactive =
          details.path("total_inactive_file").asDouble(details.path("inactive_file").asDouble());
      double bytes = Math.max(0, stats.at("/memory_stats/usage").asDouble() - inactive);
      return new TaskUsage(100 * used / span.toNanos(), bytes / (1 << 20));
    } catch (JacksonException | DateTimeParseException | ArithmeticException e) {
      throw new IOException("its engine's answer cannot be read", e);
    }
  }
}
