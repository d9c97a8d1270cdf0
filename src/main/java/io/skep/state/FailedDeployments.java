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

  /** Returns each such service's deployment, unless the service has changed since it ended. */
  public static Map<ServiceId, DeploymentId> byService(SwarmView view) {
    Deployments all = view.shared().deployments();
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
