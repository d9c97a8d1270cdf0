package io.skep.dispatcher;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts that decide when a node counts as down, and when it is ready again.
 *
 * @param silenceTimeout how long a node whose host cannot be reached may send nothing before its
 *     tasks are removed from load balancers and DNS
 * @param slowInterval while most nodes are silent, only one batch is marked as down per interval
 * @param gossipTimeout if set, a node that gossip cannot reach is down after this much silence
 * @param takeoverTimeout replaces that timeout until the node has registered with a new leader
 * @param flapWindow how long failures of a node are remembered
 * @param initialHold how long a node must stay up before it is ready again after its second failure
 *     in the window; doubles with each further failure, up to {@code maxHold}
 * @param restartGrace how long a node keeps its tasks while only its Skep daemon is gone
 */
public record FailureDetectorSettings(
    Duration silenceTimeout,
    Duration slowInterval,
    @Nullable Duration gossipTimeout,
    Duration takeoverTimeout,
    Duration flapWindow,
    Duration initialHold,
    Duration maxHold,
    Duration restartGrace) {
  /** Returns the defaults, with which a short outage replaces no task. */
  public static FailureDetectorSettings defaults() {
    return new FailureDetectorSettings(
        Duration.ofMillis(2_500),
        Duration.ofSeconds(30),
        null,
        Duration.ofSeconds(3),
        Duration.ofMinutes(10),
        Duration.ofSeconds(10),
        Duration.ofMinutes(5),
        Duration.ofSeconds(60));
  }

  FailureDetectorSettings withGossipTimeout(Duration time) {
    return new FailureDetectorSettings(
        silenceTimeout,
        slowInterval,
        time,
        takeoverTimeout,
        flapWindow,
        initialHold,
        maxHold,
        restartGrace);
  }
}
