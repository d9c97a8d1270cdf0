package io.skep.entity.deployment;

import io.skep.model.DeploymentId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a deployment is for, and how it treats trouble.
 *
 * @param message its author's words; may be empty
 * @param commit the version of the sources; may be empty
 * @param undoes the deployment that it takes back; null if it has a Compose file
 * @param timeoutSeconds how long a task may take to become healthy
 * @param allowPending whether it goes on without tasks that no node can run
 * @param rollback whether it is taken back if it fails
 */
public record DeploymentSpec(
    String stack,
    String message,
    String commit,
    @Nullable DeploymentId undoes,
    long timeoutSeconds,
    boolean allowPending,
    boolean rollback) {
  /** Allows for the pull of a large image. */
  public static final Duration USUAL_TIMEOUT = Duration.ofMinutes(10);

  /** Returns the same, but it goes on without tasks that no node can run. */
  public DeploymentSpec allowingPending() {
    return new DeploymentSpec(stack, message, commit, undoes, timeoutSeconds, true, rollback);
  }
}
