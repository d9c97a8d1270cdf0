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
 * @param overlap whether services change while those that they depend on are still monitored; null
 *     if its author has not chosen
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
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Operation operation,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean overlap) {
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
    this(stack, message, commit, undoes, timeoutSeconds, allowPending, rollback, null, null, null);
  }

  /** Returns the same, but it goes on without tasks that no node can run. */
  public DeploymentSpec allowingPending() {
    return new DeploymentSpec(
        stack, message, commit, undoes, timeoutSeconds, true, rollback, format, operation, overlap);
  }

  /** Returns the same, with the format of its files. */
  public DeploymentSpec readAs(String word) {
    return new DeploymentSpec(
        stack,
        message,
        commit,
        undoes,
        timeoutSeconds,
        allowPending,
        rollback,
        word,
        operation,
        overlap);
  }

  /** Returns the same, with its author's choice of {@link #overlap}. */
  public DeploymentSpec withOverlap(@Nullable Boolean chosen) {
    return new DeploymentSpec(
        stack,
        message,
        commit,
        undoes,
        timeoutSeconds,
        allowPending,
        rollback,
        format,
        operation,
        chosen);
  }

  /**
   * Returns the same for an operation. That is never rolled back, as nobody wants a failed stop to
   * start services, or a failed start to stop them.
   */
  public DeploymentSpec doing(Operation what) {
    return new DeploymentSpec(
        stack, message, commit, undoes, timeoutSeconds, allowPending, false, format, what, overlap);
  }

  /** Whether its changes come from Compose files. */
  public boolean hasFiles() {
    return undoes == null && operation == null;
  }

  /** Has only the fields of Skep 0.3.0, as the IDs of approvals are made from this text. */
  @Override
  public String toString() {
    return ("DeploymentSpec[stack=%s, message=%s, commit=%s, undoes=%s, timeoutSeconds=%s,"
            + " allowPending=%s, rollback=%s]")
        .formatted(stack, message, commit, undoes, timeoutSeconds, allowPending, rollback);
  }
}
