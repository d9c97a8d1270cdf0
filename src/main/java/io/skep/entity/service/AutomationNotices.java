package io.skep.entity.service;

import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceCommand.UpdateService.Source;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Notices for users when a command to an autoscaled, scheduled or image-tracking service behaves
 * differently than in Docker Swarm.
 */
public final class AutomationNotices {
  private AutomationNotices() {}

  public static List<String> forCreate(ServiceSpec spec) {
    return outOfBoundsNotice(spec, AutomatedSpecs.explicitReplicas(spec)).stream().toList();
  }

  public static List<String> forUpdate(Service service, UpdateService update) {
    ServiceSpec next = AutomatedSpecs.afterUpdate(service, update);
    // null: left to the autoscaler
    Long requested = AutomatedSpecs.requestedReplicas(service, update);
    return Stream.of(
            outOfBoundsNotice(next, requested),
            requested == null && update.source() == Source.WHOLE_SPEC
                ? replicasKeptNotice(next, AutomatedSpecs.explicitReplicas(update.spec()))
                : Optional.<String>empty(),
            next.equals(service.spec())
                ? unchangedNotice(service, update)
                : Optional.<String>empty())
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> outOfBoundsNotice(ServiceSpec spec, @Nullable Long requested) {
    return requested == null
        ? Optional.empty()
        : Autoscaling.of(spec)
            .filter(bounds -> bounds.clamp(requested) != requested)
            .map(
                bounds ->
                    "service %s is autoscaled from %s to %s replicas, so it gets %s instead of %s"
                        .formatted(
                            spec.name(),
                            bounds.min(),
                            bounds.max(),
                            bounds.clamp(requested),
                            requested));
  }

  private static Optional<String> replicasKeptNotice(ServiceSpec next, @Nullable Long explicit) {
    long replicas = next.replicas().orElse(1L);
    boolean unexpected = explicit == null ? replicas == 0 : explicit != replicas;
    return Autoscaling.isRequested(next) && unexpected
        ? Optional.of(
            "service %s is autoscaled and keeps its %s replicas; 'docker service scale' sets others"
                .formatted(next.name(), replicas))
        : Optional.empty();
  }

  private static Optional<String> unchangedNotice(Service service, UpdateService update) {
    if (update.source() == Source.EDITED) { // as by docker service update
      return Optional.of(service.name())
          .filter(name -> Schedule.isSetOn(service.spec()))
          .map("job %s is unchanged; 'docker service update --force' runs it now"::formatted);
    }
    return Optional.of(service.name())
        .filter(name -> service.hasPausedUpdate() && AutomatedSpecs.isAutomated(service.spec()))
        .map(
            "service %s is unchanged and stays paused; 'docker service update' resumes"::formatted);
  }
}
