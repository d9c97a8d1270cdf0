package io.skep.dispatcher;

import java.time.Duration;

/**
 * Settings of the sessions with agents.
 *
 * @param heartbeat the interval at which a manager sends heartbeats to agents
 * @param silenceTimeout how long an agent may be silent before its connection is closed
 * @param maxRegistering how many agents may register at a time; more have to wait, so that agents
 *     which all reconnect at once do not slow each other down
 */
public record SessionSettings(Duration heartbeat, Duration silenceTimeout, int maxRegistering) {
  public SessionSettings {
    if (maxRegistering < 1) {
      throw new IllegalArgumentException("admitted: " + maxRegistering + " (expected: >= 1)");
    }
  }
}
