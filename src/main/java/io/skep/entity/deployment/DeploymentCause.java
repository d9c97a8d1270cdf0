package io.skep.entity.deployment;

import io.skep.model.Cause;
import io.skep.model.DeploymentId;
import java.util.Optional;

/**
 * The cause of what a deployment does to other objects. It has the form of a request whose id is
 * that of the deployment, so all of it counts as one change, and the log shows what is done.
 *
 * @param back whether it is part of the rollback
 */
public record DeploymentCause(DeploymentId id, boolean back) {
  private static final String FORWARD = "skep deploy";
  private static final String BACK = "skep deploy rollback";

  /** Reads a cause; empty if it is not that of a deployment. */
  public static Optional<DeploymentCause> of(Cause cause) {
    boolean back = cause.value().endsWith(BACK);
    return back || cause.value().endsWith(FORWARD)
        ? cause
            .requestId()
            .map(id -> new DeploymentCause(new DeploymentId(id), back))
            .filter(read -> read.cause().equals(cause))
        : Optional.empty();
  }

  public Cause cause() {
    return Cause.command(id.value(), back ? BACK : FORWARD);
  }
}
