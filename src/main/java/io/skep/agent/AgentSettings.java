package io.skep.agent;

import java.time.Duration;

/**
 * Intervals, deadlines and limits of an agent.
 *
 * @param heartbeat interval between heartbeats to the managers
 * @param resend after how long an unanswered report or registration is sent again
 * @param batch most reports in one message
 * @param describe interval at which the engine is asked whether its description has changed
 * @param sweep interval at which containers are listed, in case an engine event was missed
 * @param engineGrace how long the engine may be unreachable before the agent stops its heartbeats
 * @param retryFirst pause before the first retry of a call that the engine did not answer
 * @param retryMost longest such pause; pauses double up to it
 * @param call deadline of a call to the engine
 * @param pull deadline of pulling an image
 * @param registry how long a registry may stay silent before a task starts with the image that is
 *     already on the node
 * @param calls most concurrent calls to the engine, not counting pulls and stops
 * @param longCalls most concurrent pulls and stops
 * @param patience how long a task may take to run or to stop before it says what it waits for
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
  /** Settings with a patience that lets a task's remark reach the managers within 30 seconds. */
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

  /** Checks that all counts are at least one. */
  public AgentSettings {
    if (batch < 1 || calls < 1 || longCalls < 1) {
      throw new IllegalArgumentException(
          "agent: batch %d, calls %d, long calls %d (expected: >= 1)"
              .formatted(batch, calls, longCalls));
    }
  }
}
