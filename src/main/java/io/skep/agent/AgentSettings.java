package io.skep.agent;

import java.time.Duration;

/**
 * Intervals, timeouts and limits of a node's agent. "Engine" is the node's Docker Engine.
 *
 * @param resend interval at which an unanswered report or registration is sent again
 * @param batch maximum number of task reports in one message
 * @param describe interval at which the engine's description is polled for changes
 * @param sweep interval at which containers are listed, in case an engine event was missed
 * @param engineGrace how long the engine may be unreachable before the agent stops its heartbeats
 * @param retryFirst delay before the first retry of an engine call; doubles with each retry
 * @param registry how long a registry may stay silent before a task starts with the image that is
 *     already on the node
 * @param calls maximum number of concurrent engine calls, not counting pulls and stops
 * @param longCalls maximum number of concurrent pulls and stops
 * @param patience how long a task may take to start or stop before it reports what it waits for
 */
public record AgentSettings(
    Duration heartbeat,
    Duration resend,
    int batch,
    Duration describe,
    Duration sweep,
    Duration engineGrace,
    Duration retryFirst,
    Duration retryMost,
    Duration call,
    Duration pull,
    Duration registry,
    int calls,
    int longCalls,
    Duration patience) {
  /** Uses a default delay with which the managers learn why a task waits within 30 seconds. */
  public AgentSettings(
      Duration heartbeat,
      Duration resend,
      int batch,
      Duration describe,
      Duration sweep,
      Duration engineGrace,
      Duration retryFirst,
      Duration retryMost,
      Duration call,
      Duration pull,
      Duration registry,
      int calls,
      int longCalls) {
    this(
        heartbeat,
        resend,
        batch,
        describe,
        sweep,
        engineGrace,
        retryFirst,
        retryMost,
        call,
        pull,
        registry,
        calls,
        longCalls,
        Duration.ofSeconds(20));
  }

  public AgentSettings {
    if (batch < 1 || calls < 1 || longCalls < 1) {
      throw new IllegalArgumentException(
          "agent: batch %d, calls %d, long calls %d (expected: >= 1)"
              .formatted(batch, calls, longCalls));
    }
  }
}
