package io.skep.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Optional;

/**
 * The last event that has moved to the swarm's archive.
 *
 * @param time when the managers' complete history begins
 */
public record ArchiveEnd(long index, Instant time) {
  /** Asks a manager; empty if nothing is archived, or if the manager does not say. */
  public static Optional<ArchiveEnd> of(ApiClient apiClient) {
    try {
      JsonNode horizon = apiClient.get("/skep/v1/retention");
      return Optional.of(horizon.path("archived").asLong())
          .filter(index -> index > 0)
          .map(index -> new ArchiveEnd(index, Instant.parse(horizon.path("time").asText())));
    } catch (CommandFailed _) {
      return Optional.empty();
    }
  }

  /** Tells the user that a list lacks things from before it. */
  public void note(PrintWriter err) {
    err.printf(
        "The history up to event %d of %s is shown only in part; 'skep log --archive' has all of it.%n",
        index, time);
    err.flush();
  }
}
