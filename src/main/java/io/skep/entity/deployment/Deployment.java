package io.skep.entity.deployment;

import io.skep.access.Kind;
import io.skep.access.Topic;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import io.skep.model.Meta;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a deployment, which is one change of a whole stack.
 *
 * @param changes what it changes; the specs are dropped once it has ended
 * @param origin the metadata of the request that started it
 * @param abandoned whether a user has stopped it without a rollback
 */
public record Deployment(
    DeploymentSpec spec,
    Map<String, String> labels,
    StackChanges changes,
    Meta origin,
    Instant updatedAt,
    DeploymentState state,
    List<StepFinished> finished,
    @Nullable DeploymentFailed failure,
    boolean abandoned) {
  /** Whether it has failed, so that all further steps belong to the rollback. */
  public boolean hasFailed() {
    return failure != null;
  }

  public boolean skipsRollback() {
    return hasFailed() && (abandoned || !spec.rollback());
  }

  /** Returns the finished step for an object, in the rollout or in the rollback. */
  public Optional<StepFinished> finishedStep(String object, boolean rollback) {
    return finished.stream()
        // back() is true for a step of the rollback.
        .filter(each -> each.back() == rollback && each.object().equals(object))
        .findFirst();
  }

  /** Returns the kind, labels and owner that decide which clients may see the deployment. */
  public Topic accessScope() {
    return new Topic(Kind.SERVICE, labels, origin.principal().subject());
  }
}
