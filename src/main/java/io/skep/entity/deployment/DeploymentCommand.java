package io.skep.entity.deployment;

import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import java.util.List;

/** Commands to a deployment of a stack. Outdated commands from the leader have no effect. */
public sealed interface DeploymentCommand {
  /** Starts the deployment. The leader has checked that the stack has no active one. */
  record StartDeployment(DeploymentStarted started) implements DeploymentCommand {}

  /** Cancels at a user's request. If {@code rollback} is false, also stops a running rollback. */
  record CancelDeployment(String reason, boolean rollback) implements DeploymentCommand {}

  record FinishStep(StepFinished step) implements DeploymentCommand {}

  record FailDeployment(DeploymentFailed failure) implements DeploymentCommand {}

  /** Ends it. The keys of the discarded secrets and configs (by persistence ID) are destroyed. */
  record EndDeployment(boolean isRollback, List<String> discardedIds)
      implements DeploymentCommand {}
}
