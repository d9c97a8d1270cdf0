package io.skep.entity.deployment;

import io.skep.model.Immutable;
import io.skep.model.ServiceId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Events of a deployment. What it does to other objects are events of these. */
public sealed interface DeploymentEvent {
  /**
   * A user has asked for these changes.
   *
   * @param labels those that all its services have; they decide who may see the deployment
   */
  record DeploymentStarted(DeploymentSpec spec, Map<String, String> labels, StackChanges changes)
      implements DeploymentEvent {
    /** Copies the map. */
    public DeploymentStarted {
      labels = Immutable.sortedOrEmpty(labels);
    }
  }

  /**
   * The deployment is done with an object.
   *
   * @param object the name of a service, or the kind and name of another object
   * @param back whether this is part of the rollback
   * @param problem why it has given up on the object; null if all went well
   */
  record StepFinished(String object, boolean back, @Nullable String problem)
      implements DeploymentEvent {}

  /**
   * The deployment goes no further.
   *
   * @param service the one that has failed; null if none has
   */
  record DeploymentFailed(String reason, @Nullable ServiceId service) implements DeploymentEvent {}

  /**
   * Nothing is left to do.
   *
   * @param discarded the persistence ids of secrets and configs that it has brought and that do not
   *     exist, so that their keys are destroyed even if they were never created
   */
  record DeploymentEnded(DeploymentState outcome, List<String> discarded)
      implements DeploymentEvent {
    /** Copies the list. */
    public DeploymentEnded {
      discarded = List.copyOf(discarded);
    }
  }

  /** A user wants the stack to stay as it is now, without a rollback. */
  record DeploymentAbandoned() implements DeploymentEvent {}
}
