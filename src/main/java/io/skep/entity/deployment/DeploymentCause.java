package io.skep.entity.deployment;

import io.skep.model.Cause;
import io.skep.model.DeploymentId;
import java.util.Optional;

/**
 * The cause recorded in the events that a deployment triggers on other objects. It looks like a
 * request with the deployment's id, so that all those events count as one change and the log shows
 * the deployment's progress.
 *
 * @param back whether the event is part of the rollback
 */
public record DeploymentCause(DeploymentId id, boolean back) {
  private static final String FORWARD = "skep deploy";
  private static final String BACK = "skep deploy rollback";

  /** Parses a cause; empty if it does not come from a deployment. */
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
