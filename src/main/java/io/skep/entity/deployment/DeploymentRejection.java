package io.skep.entity.deployment;

import io.skep.model.DeploymentId;
import io.skep.model.Rejection;
import io.skep.model.Rejection.Code;

/** Why a command to a deployment (one rollout of a stack) is refused. */
public sealed interface DeploymentRejection extends Rejection {
  /** A stack has one deployment at a time. */
  record StackBusy(String stack, DeploymentId other) implements DeploymentRejection {
    @Override
    public Code code() {
      return Code.ALREADY_EXISTS;
    }

    @Override
    public String message() {
      return "stack %1$s has the deployment %2$s under way; wait with 'skep deployment watch %1$s', or stop it with 'skep deployment cancel %1$s'"
          .formatted(stack, other);
    }
  }

  /** It is too late to cancel. */
  record AlreadyEnded(String id, DeploymentState outcome) implements DeploymentRejection {
    @Override
    public String message() {
      return "deployment %s has already ended: %s (expected: one that is under way)"
          .formatted(id, outcome.apiName());
    }
  }
}
