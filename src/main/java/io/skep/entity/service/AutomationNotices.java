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

  public static List<String> of(ServiceSpec spec) {
    return outOfBounds(spec, AutomatedSpecs.named(spec)).stream().toList();
  }

  public static List<String> of(Service service, UpdateService update) {
    ServiceSpec next = AutomatedSpecs.updated(service, update);
    Long asked = AutomatedSpecs.askedReplicas(service, update);
    return Stream.of(
            outOfBounds(next, asked),
            asked == null && update.source() == Source.DECLARED
                ? kept(next, AutomatedSpecs.named(update.spec()))
                : Optional.<String>empty(),
            next.equals(service.spec()) ? unchanged(service, update) : Optional.<String>empty())
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<String> outOfBounds(ServiceSpec spec, @Nullable Long asked) {
    return asked == null
        ? Optional.empty()
        : Autoscaling.of(spec)
            .filter(bounds -> bounds.within(asked) != asked)
            .map(
                bounds ->
                    "service %s is autoscaled from %s to %s replicas, so it gets %s instead of %s"
                        .formatted(
                            spec.name(), bounds.min(), bounds.max(), bounds.within(asked), asked));
  }

  private static Optional<String> kept(ServiceSpec next, @Nullable Long named) {
    long replicas = next.replicas().orElse(1L);
    boolean surprises = named == null ? replicas == 0 : named != replicas;
    return Autoscaling.isAsked(next) && surprises
        ? Optional.of(
            "service %s is autoscaled and keeps its %s replicas; 'docker service scale' sets others"
                .formatted(next.name(), replicas))
        : Optional.empty();
  }

  private static Optional<String> unchanged(Service service, UpdateService update) {
    if (update.source() == Source.EDITED) {
      return Optional.of(service.name())
          .filter(name -> Schedule.isAsked(service.spec()))
          .map("job %s is unchanged; 'docker service update --force' runs it now"::formatted);
    }
    return Optional.of(service.name())
        .filter(name -> service.hasPaused() && AutomatedSpecs.isAutomated(service.spec()))
        .map(
            "service %s is unchanged and stays paused; 'docker service update' resumes"::formatted);
  }
}
