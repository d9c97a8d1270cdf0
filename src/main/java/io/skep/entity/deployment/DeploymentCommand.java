package io.skep.entity.deployment;

import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import java.util.List;

/** Commands to a deployment. Those of the leader do nothing if the deployment has moved on. */
public sealed interface DeploymentCommand {
  /** Starts it. The admission rules have checked that the stack has no other one under way. */
  record StartDeployment(DeploymentStarted started) implements DeploymentCommand {}

  /** Stops it at a user's request. Without a rollback, it also stops one that is under way. */
  record CancelDeployment(String reason, boolean rollback) implements DeploymentCommand {}

  /** See {@link StepFinished}. */
  record FinishStep(StepFinished step) implements DeploymentCommand {}

  /** See {@link DeploymentFailed}. */
  record FailDeployment(DeploymentFailed failure) implements DeploymentCommand {}

  /**
   * Ends it.
   *
   * @param back whether it is the rollback that has nothing left to do
   */
  record EndDeployment(boolean back, List<String> discarded) implements DeploymentCommand {}
}
