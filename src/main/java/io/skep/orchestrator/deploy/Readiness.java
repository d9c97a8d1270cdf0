package io.skep.orchestrator.deploy;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How a service is doing since a deployment has changed it.
 *
 * @param detail in words, for users
 * @param cause the event that best explains it
 * @param wakeAt when it may change without an event; null if it cannot
 */
public record Readiness(State state, String detail, long cause, @Nullable Instant wakeAt) {
  /** What follows for the deployment. */
  public enum State {
    /** Some of its tasks are on their way, and other services may fail for lack of them. */
    STARTING,
    /** It serves, but a delay, the monitoring time or canaries are awaited. */
    WATCHED,
    /** Its tasks have failed a few times. */
    RETRYING,
    /** They fail again and again. That counts once no other service is starting. */
    CRASHING,
    FAILED,
    READY
  }
}
