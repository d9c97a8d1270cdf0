package io.skep.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Set;

/** Polls the daemon for the progress of an operation, and retries through a leader failover. */
public final class Polling {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int MAX_RETRIES = 120;

  /** Status 0 means that there was no response. */
  private static final Set<Integer> TRANSIENT_STATUSES = Set.of(0, 429, 502, 503, 504);

  private Polling() {}

  public static void pause() throws InterruptedException {
    Thread.sleep(POLL_INTERVAL);
  }

  /** Returns the response to a GET request, and retries while no manager is available. */
  public static JsonNode get(ApiClient api, String path) throws InterruptedException {
    for (int failures = 0; ; failures++) {
      try {
        return api.get(path);
      } catch (CommandFailed e) {
        if (!TRANSIENT_STATUSES.contains(e.status()) || failures == MAX_RETRIES) {
          throw e;
        }
        pause();
      }
    }
  }
}
