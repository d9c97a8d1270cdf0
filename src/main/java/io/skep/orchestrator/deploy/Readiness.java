package io.skep.orchestrator.deploy;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The state of a service since a deployment changed it, which decides how the deployment goes on.
 *
 * @param detail a message for users
 * @param causeIndex the log index of the event that best explains the state
 * @param wakeAt when the state may change without an event; null if it cannot
 */
public record Readiness(State state, String detail, long causeIndex, @Nullable Instant wakeAt) {
  public enum State {
    /** Some tasks are still starting, so other services that need them may fail meanwhile. */
    STARTING,
    /**
     * The tasks serve, but an update delay, the monitor period or a canary promotion is pending.
     */
    MONITORING,
    /** The tasks have failed a few times. */
    RETRYING,
    /** The tasks keep failing. This fails the deployment once no other service is starting. */
    CRASHING,
    FAILED,
    READY
  }
}
