package io.skep.entity.service;

import io.skep.model.address.PublishLabels;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.DockerSocketLabels;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.RestartLabel;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The effect of an update on its service's canaries: a few tasks with the new spec, which run
 * beside those of the old, "stable" spec until they are promoted and the update continues.
 */
public enum CanaryStep {
  /** Canaries start with the new spec, and the previous spec becomes the stable one. */
  START,
  /** The current canaries stay, because the update does not change their tasks. */
  KEEP,
  /** Canaries of the new spec replace the current ones. */
  REPLACE,
  /** The new spec has no canary policy, is stopped, or has the same tasks as the stable spec. */
  END;

  /** Returns the effect of an update to {@code next}; null if canaries are not involved. */
  public static @Nullable CanaryStep of(Service service, ServiceSpec next) {
    boolean needsCanaries =
        CanaryPolicy.of(next).isPresent()
            && !StoppedLabel.isStopped(next)
            && !sameTasks(service.withoutCanaries().spec(), next);
    if (!service.awaitsPromotion()) {
      boolean changesTasks = needsCanaries && !RestartLabel.isPureRestart(service.spec(), next);
      return changesTasks && hasTasks(service.spec()) && hasTasks(next) ? START : null;
    }
    if (!needsCanaries) {
      return END;
    }
    return sameTasks(service.spec(), next) && !service.hasPausedUpdate() ? KEEP : REPLACE;
  }

  private static boolean hasTasks(ServiceSpec spec) {
    return spec.replicas().orElse(1L) > 0 && !StoppedLabel.isStopped(spec);
  }

  /** Whether tasks of the two specs would be equal, also in socket access and bound addresses. */
  private static boolean sameTasks(ServiceSpec one, ServiceSpec other) {
    return Objects.equals(
            AutomatedSpecs.normalize(one).taskTemplate(),
            AutomatedSpecs.normalize(other).taskTemplate())
        && ports(one).equals(ports(other))
        && DockerSocketLabels.of(one).equals(DockerSocketLabels.of(other))
        && PublishLabels.of(one.labels())
            .hasSameBindings(PublishLabels.of(other.labels()), ports(one));
  }

  private static List<PortConfig> ports(ServiceSpec spec) {
    return Optional.ofNullable(spec.endpointSpec()).map(EndpointSpec::ports).orElse(List.of());
  }
}
