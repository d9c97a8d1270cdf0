package io.skep.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Optional;

/**
 * The last event that the managers have moved from their log to the archive of old events. They
 * still hold the complete history from {@code time} on.
 */
public record ArchiveEnd(long index, Instant time) {
  /** Queries a manager; empty if nothing is archived or the request fails. */
  public static Optional<ArchiveEnd> of(ApiClient apiClient) {
    try {
      JsonNode retention = apiClient.get("/skep/v1/retention");
      return Optional.of(retention.path("archived").asLong())
          .filter(index -> index > 0)
          .map(index -> new ArchiveEnd(index, Instant.parse(retention.path("time").asText())));
    } catch (CommandFailed _) {
      return Optional.empty();
    }
  }

  public void warnIncomplete(PrintWriter err) {
    err.printf(
        "The history up to event %d of %s is shown only in part; 'skep log --archive' has all of it.%n",
        index, time);
    err.flush();
  }
}
