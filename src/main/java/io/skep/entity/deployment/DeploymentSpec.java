package io.skep.entity.deployment;

import com.fasterxml.jackson.annotation.JsonInclude;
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
 * @param format how its files were read; null for an undo, and from Skep 0.3.0
 * @param operation null if it has files, or is an undo
 */
public record DeploymentSpec(
    String stack,
    String message,
    String commit,
    @Nullable DeploymentId undoes,
    long timeoutSeconds,
    boolean allowPending,
    boolean rollback,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String format,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Operation operation) {
  /** Allows for the pull of a large image. */
  public static final Duration USUAL_TIMEOUT = Duration.ofMinutes(10);

  /** Creates one without a format. */
  public DeploymentSpec(
      String stack,
      String message,
      String commit,
      @Nullable DeploymentId undoes,
      long timeoutSeconds,
      boolean allowPending,
      boolean rollback) {
    this(stack, message, commit, undoes, timeoutSeconds, allowPending, rollback, null, null);
  }

  /** Returns the same, but it goes on without tasks that no node can run. */
  public DeploymentSpec allowingPending() {
    return new DeploymentSpec(
        stack, message, commit, undoes, timeoutSeconds, true, rollback, format, operation);
  }

  /** Returns the same, with the format of its files. */
  public DeploymentSpec readAs(String word) {
    return new DeploymentSpec(
        stack, message, commit, undoes, timeoutSeconds, allowPending, rollback, word, operation);
  }

  /**
   * Returns the same for an operation. That is never rolled back, as nobody wants a failed stop to
   * start services, or a failed start to stop them.
   */
  public DeploymentSpec doing(Operation what) {
    return new DeploymentSpec(
        stack, message, commit, undoes, timeoutSeconds, allowPending, false, format, what);
  }

  /** Whether its changes come from Compose files. */
  public boolean hasFiles() {
    return undoes == null && operation == null;
  }

  /** Leaves out the format and the operation, as the IDs of approvals are made from this text. */
  @Override
  public String toString() {
    return ("DeploymentSpec[stack=%s, message=%s, commit=%s, undoes=%s, timeoutSeconds=%s,"
            + " allowPending=%s, rollback=%s]")
        .formatted(stack, message, commit, undoes, timeoutSeconds, allowPending, rollback);
  }
}
