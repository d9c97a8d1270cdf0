package io.skep.command.admission;

import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.deployment.DeploymentCommand.StartDeployment;
import io.skep.entity.deployment.DeploymentRejection;
import io.skep.model.DeploymentId;
import io.skep.model.Feature;
import io.skep.model.Rejection;
import io.skep.state.SwarmView;
import java.util.Map;
import java.util.Optional;

/** Checks that a stack has one deployment at a time. */
public final class DeploymentRules {
  private DeploymentRules() {}

  public static AdmissionRule of(DeploymentId id, DeploymentCommand command) {
    if (!(command instanceof StartDeployment start)) {
      return AdmissionRule.NONE;
    }
    String stack = start.started().spec().stack();
    return new AdmissionRule(
        Map.of("the stack " + stack, id.value()), // a lock that other deployment IDs wait for
        view ->
            view.shared().deployments().all().containsKey(id)
                ? Optional.empty()
                : checkStart(view, stack));
  }

  /** Returns why a deployment of the stack cannot start; empty if it can. */
  public static Optional<Rejection> checkStart(SwarmView view, String stack) {
    return view.cluster() != null && !view.supports(Feature.DEPLOYMENTS)
        ? Optional.of(Feature.DEPLOYMENTS.unsupportedRejection())
        : view.shared()
            .deployments()
            .inProgress(stack)
            .map(other -> new DeploymentRejection.StackBusy(stack, other));
  }
}
