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
 * The state of a deployment.
 *
 * @param changes without specs once it has ended
 * @param origin the request that has started it
 * @param updatedAt the time of its last event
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
  /** Whether it has failed, so that all further steps lead back. */
  public boolean goesBack() {
    return failure != null;
  }

  /** Whether it has failed, and must leave the stack as it is. */
  public boolean stopsShort() {
    return goesBack() && (abandoned || !spec.rollback());
  }

  /** Returns how it has finished with an object, on the way there or back. */
  public Optional<StepFinished> finished(String object, boolean back) {
    return finished.stream()
        .filter(each -> each.back() == back && each.object().equals(object))
        .findFirst();
  }

  /** Whether a client may see it. */
  public Topic topic() {
    return new Topic(Kind.SERVICE, labels, origin.principal().subject());
  }
}
