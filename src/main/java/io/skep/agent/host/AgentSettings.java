package io.skep.agent.host;

import java.time.Duration;

/**
 * Intervals, timeouts and limits of a node's agent. "Engine" is the node's Docker Engine.
 *
 * @param resendInterval interval at which an unanswered report or registration is sent again
 * @param maxBatchSize maximum number of task reports in one message
 * @param describeInterval interval at which the engine's description is polled for changes
 * @param listInterval interval at which containers are listed, in case an engine event was missed
 * @param engineGrace how long the engine may be unreachable before the agent stops its heartbeats
 * @param minRetryDelay delay before the first retry of an engine call; doubles with each retry
 * @param registryTimeout how long a registry may stay silent before a task starts with the image
 *     that is already on the node
 * @param maxCalls maximum number of concurrent engine calls, not counting pulls and stops
 * @param maxLongCalls maximum number of concurrent pulls and stops
 * @param waitReportDelay how long a task may take to start or stop before it reports what it waits
 *     for
 */
public record AgentSettings(
    Duration heartbeatInterval,
    Duration resendInterval,
    int maxBatchSize,
    Duration describeInterval,
    Duration listInterval,
    Duration engineGrace,
    Duration minRetryDelay,
    Duration maxRetryDelay,
    Duration callTimeout,
    Duration pullTimeout,
    Duration registryTimeout,
    int maxCalls,
    int maxLongCalls,
    Duration waitReportDelay) {
  /**
   * The engine counts as hung if it neither describes itself nor sends an event for this long.
   * Describing needs containerd too, and an engine that is merely busy still sends events.
   */
  public static final Duration ENGINE_HANG_TIMEOUT = Duration.ofSeconds(20);

  /** Sets {@code waitReportDelay} to 20 s, so that managers learn within 30 s why a task waits. */
  public AgentSettings(
      Duration heartbeatInterval,
      Duration resendInterval,
      int maxBatchSize,
      Duration describeInterval,
      Duration listInterval,
      Duration engineGrace,
      Duration minRetryDelay,
      Duration maxRetryDelay,
      Duration callTimeout,
      Duration pullTimeout,
      Duration registryTimeout,
      int maxCalls,
      int maxLongCalls) {
    this(
        heartbeatInterval,
        resendInterval,
        maxBatchSize,
        describeInterval,
        listInterval,
        engineGrace,
        minRetryDelay,
        maxRetryDelay,
        callTimeout,
        pullTimeout,
        registryTimeout,
        maxCalls,
        maxLongCalls,
        Duration.ofSeconds(20));
  }

  public AgentSettings {
    if (maxBatchSize < 1 || maxCalls < 1 || maxLongCalls < 1) {
      throw new IllegalArgumentException(
          "agent: batch %d, calls %d, long calls %d (expected: >= 1)"
              .formatted(maxBatchSize, maxCalls, maxLongCalls));
    }
  }
}
