package io.skep.entity.service;

import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.Placement;
import io.skep.model.spec.PublishMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Notices that explain what a canary update waits for, which the Docker CLI does not show. */
public final class CanaryNotices {
  private CanaryNotices() {}

  public static List<String> afterUpdate(Service service) {
    ServiceSpec spec = service.spec();
    if (!service.awaitsPromotion()) {
      return List.of();
    }
    String notice =
        "service %s runs canaries first: its old tasks stay until 'skep promote %s'%s"
            .formatted(
                service.name(),
                service.name(),
                spec.label(CanaryPolicy.PROMOTE_AFTER_LABEL)
                    .map(time -> ", or until the canaries have been healthy for " + time)
                    .orElse(""));
    return Stream.concat(
            Stream.of(notice),
            nodeRequirement(spec)
                .map(requirement -> "each canary needs a node " + requirement)
                .stream())
        .toList();
  }

  private static Optional<String> nodeRequirement(ServiceSpec spec) {
    return Optional.ofNullable(spec.endpointSpec())
        .map(EndpointSpec::ports)
        .orElse(List.of())
        .stream()
        .filter(port -> PublishMode.HOST.is(port.publishMode()) && port.publishedPort() != 0)
        .findFirst()
        .map(port -> "on which host port " + port.publishedPort() + " is free")
        .or(
            () ->
                Optional.ofNullable(spec.taskTemplate())
                    .map(TaskSpec::placement)
                    .map(Placement::maxReplicas)
                    .filter(max -> max > 0)
                    .map(max -> "below the limit of replicas per node, " + max));
  }
}
