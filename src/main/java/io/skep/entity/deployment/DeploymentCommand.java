package io.skep.entity.deployment;

import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import java.util.List;

/** Commands to a deployment of a stack. Outdated commands from the leader have no effect. */
public sealed interface DeploymentCommand {
  /** Starts the deployment. The admission rules have checked that the stack has no active one. */
  record StartDeployment(DeploymentStarted started) implements DeploymentCommand {}

  /** Cancels at a user's request. If {@code rollback} is false, also stops a running rollback. */
  record CancelDeployment(String reason, boolean rollback) implements DeploymentCommand {}

  record FinishStep(StepFinished step) implements DeploymentCommand {}

  record FailDeployment(DeploymentFailed failure) implements DeploymentCommand {}

  /**
   * Ends the deployment.
   *
   * @param back whether it is the rollback, not the rollout, that has finished
   * @param discarded see {@link DeploymentEvent.DeploymentEnded#discarded}
   */
  record EndDeployment(boolean back, List<String> discarded) implements DeploymentCommand {}
}
