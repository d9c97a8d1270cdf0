package io.skep.entity.deployment;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.DeploymentId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The description and options of a deployment, which is one change of a whole stack.
 *
 * @param message the author's description; may be empty
 * @param commit the version of the sources; may be empty
 * @param undoes the deployment that this one reverts; null if it comes from a Compose file
 * @param timeoutSeconds how long a task may take to become healthy
 * @param allowPending whether to continue although some tasks fit on no node
 * @param rollback whether to roll back on failure
 * @param format whether the files were interpreted as by Compose or by {@code docker stack deploy};
 *     null for an undo, and if Skep 0.3.0 stored the deployment
 * @param operation stop, start or restart; null if the deployment has files or is an undo
 * @param overlap whether a service may be updated while its updated dependencies are still in their
 *     monitor period; null for the default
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
  /** Long enough to pull a large image. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);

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

  public DeploymentSpec withPendingAllowed() {
    return new DeploymentSpec(
        stack, message, commit, undoes, timeoutSeconds, true, rollback, format, operation, overlap);
  }

  public DeploymentSpec withFormat(String newFormat) {
    return new DeploymentSpec(
        stack,
        message,
        commit,
        undoes,
        timeoutSeconds,
        allowPending,
        rollback,
        newFormat,
        operation,
        overlap);
  }

  public DeploymentSpec withOverlap(@Nullable Boolean newOverlap) {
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
        newOverlap);
  }

  /** Disables rollback: a failed stop must not start services, nor a failed start stop them. */
  public DeploymentSpec withOperation(Operation newOperation) {
    return new DeploymentSpec(
        stack,
        message,
        commit,
        undoes,
        timeoutSeconds,
        allowPending,
        false,
        format,
        newOperation,
        overlap);
  }

  /** Whether the changes come from Compose files. */
  public boolean hasFiles() {
    return undoes == null && operation == null;
  }

  /** Prints only the fields of Skep 0.3.0, as approval requests derive their IDs from this text. */
  @Override
  public String toString() {
    return ("DeploymentSpec[stack=%s, message=%s, commit=%s, undoes=%s, timeoutSeconds=%s,"
            + " allowPending=%s, rollback=%s]")
        .formatted(stack, message, commit, undoes, timeoutSeconds, allowPending, rollback);
  }
}
