package io.skep.state;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.model.DeploymentId;
import io.skep.model.ServiceId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the services that caused the latest deployment of their stack to fail. */
public final class FailedDeployments {
  private FailedDeployments() {}

  /** Maps each such service to the deployment, unless it has changed since that ended. */
  public static Map<ServiceId, DeploymentId> byService(SwarmView view) {
    Deployments all = view.shared().deployments(); // the view is a snapshot of the swarm's state
    Set<String> seenStacks = new HashSet<>();
    Map<ServiceId, DeploymentId> failed = new HashMap<>();
    for (DeploymentId id : all.newestFirst(_ -> true)) {
      Deployment deployment = all.get(id).orElseThrow();
      if (seenStacks.add(deployment.spec().stack())) {
        Optional.ofNullable(deployment.failure())
            .map(DeploymentFailed::service)
            .filter(service -> !hasChangedSince(view, service, deployment))
            .ifPresent(service -> failed.put(service, id));
      }
    }
    return failed;
  }

  private static boolean hasChangedSince(SwarmView view, ServiceId id, Deployment deployment) {
    return deployment.state().hasEnded()
        && view.service(id)
            .map(each -> each.value().updatedAt().isAfter(deployment.updatedAt()))
            .orElse(true);
  }
}
