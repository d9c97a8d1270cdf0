package io.skep.entity.deployment;

import io.skep.model.Immutable;
import io.skep.model.ServiceId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Events of a deployment of a stack. Its changes to other objects are those objects' events. */
public sealed interface DeploymentEvent {
  /**
   * A user requested these changes. The {@code labels}, which are common to all the stack's
   * services, decide who may see the deployment.
   */
  record DeploymentStarted(DeploymentSpec spec, Map<String, String> labels, StackChanges changes)
      implements DeploymentEvent {
    public DeploymentStarted {
      labels = Immutable.sortedOrEmpty(labels);
    }
  }

  /**
   * The deployment is done with an object: a service's name, or another object's kind and name.
   * {@code back} is whether the step belongs to the rollback; {@code problem} is null on success.
   */
  record StepFinished(String object, boolean back, @Nullable String problem)
      implements DeploymentEvent {}

  /** The rollout was aborted. {@code service} is the one that failed; null if none did. */
  record DeploymentFailed(String reason, @Nullable ServiceId service) implements DeploymentEvent {}

  /**
   * The rollout or the rollback is complete. {@code discarded} has the persistence ids of the
   * secrets and configs that the deployment was to create and that do not exist, so that the keys
   * that encrypt their content are destroyed even if the objects were never created.
   */
  record DeploymentEnded(DeploymentState outcome, List<String> discarded)
      implements DeploymentEvent {
    public DeploymentEnded {
      discarded = List.copyOf(discarded);
    }
  }

  /** A user chose to leave the stack as it is, without a rollback. */
  record DeploymentAbandoned() implements DeploymentEvent {}
}
