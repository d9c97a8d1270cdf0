package io.skep.entity.deployment;

import io.skep.model.Cause;
import io.skep.model.DeploymentId;
import java.util.Optional;

/**
 * The cause recorded in the events that a stack deployment, or its rollback, triggers on other
 * objects. It has the form of an API request's cause, with the deployment's id as the request id,
 * so that the history groups those events as one change and shows the deployment's progress.
 */
public record DeploymentCause(DeploymentId id, boolean rollback) {
  private static final String DEPLOY_COMMAND = "skep deploy";
  private static final String ROLLBACK_COMMAND = "skep deploy rollback";

  /** Parses a cause; empty if it does not come from a deployment. */
  public static Optional<DeploymentCause> of(Cause cause) {
    boolean rollback = cause.value().endsWith(ROLLBACK_COMMAND);
    return rollback || cause.value().endsWith(DEPLOY_COMMAND)
        ? cause
            .requestId()
            .map(id -> new DeploymentCause(new DeploymentId(id), rollback))
            .filter(parsed -> parsed.cause().equals(cause))
        : Optional.empty();
  }

  public Cause cause() {
    return Cause.command(id.value(), rollback ? ROLLBACK_COMMAND : DEPLOY_COMMAND);
  }
}
