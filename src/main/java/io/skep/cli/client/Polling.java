package io.skep.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Set;

/** Follows something that the swarm carries out, also through a failover. */
public final class Polling {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** How many questions in a row may go unanswered. */
  private static final int MOST_FAILURES = 120;

  private static final Set<Integer> TRANSIENT = Set.of(0, 429, 502, 503, 504);

  private Polling() {}

  /** Waits until the next question is due. */
  public static void pause() throws InterruptedException {
    Thread.sleep(PAUSE);
  }

  /** Returns the answer to a GET, which is repeated while no manager can give one. */
  public static JsonNode get(ApiClient api, String path) throws InterruptedException {
    for (int failures = 0; ; failures++) {
      try {
        return api.get(path);
      } catch (CommandFailed e) {
        if (!TRANSIENT.contains(e.status()) || failures == MOST_FAILURES) {
          throw e;
        }
        pause();
      }
    }
  }
}
