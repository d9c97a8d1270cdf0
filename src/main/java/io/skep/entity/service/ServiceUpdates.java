package io.skep.entity.service;

import io.skep.entity.service.Automatic.Kind;
import io.skep.entity.service.ServiceCommand.ChangeAutomatically;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceCommand.UpdateService.Source;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.service.ServiceEvent.ServiceUpdated.Minor;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Builds the event for an accepted service update, by a user or by automation (schedule,
 * autoscaling, image tracking, rebalancing). A {@link Minor} update leaves the application
 * unchanged: an OPERATION scales, stops, starts, reruns or resumes; a NOTE only records new
 * credentials or the replica count that the user declared for an autoscaled service.
 */
final class ServiceUpdates {
  private ServiceUpdates() {}

  /**
   * Returns the event of a user's update; empty if the update changes nothing and the service is
   * automated or has canaries awaiting promotion.
   */
  static Optional<ServiceUpdated> of(Service service, UpdateService update) {
    ServiceSpec current = service.spec();
    ServiceSpec next = AutomatedSpecs.afterUpdate(service, update);
    Replicated declared = AutomatedSpecs.declaredReplicas(service, update);
    Minor minor = null;
    boolean automated =
        AutomatedSpecs.isAutomated(current)
            || AutomatedSpecs.isDeployAfterRebalance(service, update) // Skep set its own label
            || service.awaitsPromotion();
    if (automated && next.equals(current)) {
      // An edit of the current spec resumes a paused update, as in Swarm; a deploy does not,
      // because deploys are often repeated unattended. An edit also clears the status of a finished
      // rollback, which a waiting client would mistake for the outcome of its own update.
      boolean resumes =
          update.source() == Source.EDITED
              && (service.hasPausedUpdate() || service.hasRolledBack());
      if (!resumes
          && keepsCredentials(service, update)
          && !changesDeclaredReplicas(service, declared)) {
        return Optional.empty();
      }
      minor = resumes ? Minor.OPERATION : Minor.NOTE;
    } else if (AutomatedSpecs.differsOnlyInReplicas(current, next)
        || AutomatedSpecs.differsOnlyInForceCounter(current, next) // reruns a scheduled job
        || StoppedLabel.isPureStopOrStart(current, next)) {
      minor = Minor.OPERATION;
    }
    CanaryStep canaryStep = minor == Minor.NOTE ? null : CanaryStep.of(service, next);
    return Optional.of(
        new ServiceUpdated(
            next,
            update.registryAuth(),
            null,
            null,
            declared,
            minor,
            canaryStep,
            update.idleStatus()));
  }

  static ServiceUpdated of(Service service, ChangeAutomatically change) {
    Kind kind = change.kind();
    long revision = service.revision() + 1;
    Automatic lastAutomatic = service.automation().automatic();
    Automatic previousOfSameKind =
        lastAutomatic != null && lastAutomatic.kind() == kind ? lastAutomatic : null;
    Automatic automatic =
        new Automatic(
            kind,
            revision,
            // the first revision of this series of updates of one kind
            previousOfSameKind == null ? revision : previousOfSameKind.since(),
            previousOfSameKind != null && kind == Kind.RUN
                ? previousOfSameKind.version() // scheduled runs keep clients' versions valid
                : change.version(),
            change.due(), // when a scheduled run became due
            kind == Kind.SCALING ? service.spec().replicas().orElse(null) : null);
    ServiceSpec next = AutomatedSpecs.clampToAutoscaling(change.spec());
    return new ServiceUpdated(
        next, service.registryAuth(), null, automatic, null, null, CanaryStep.of(service, next));
  }

  /**
   * Returns the event in a form that managers of earlier releases can read. They treat every update
   * as a change of the application, so a {@link Minor#NOTE} is dropped where possible.
   */
  static Optional<ServiceUpdated> toLegacyEvent(Service service, ServiceUpdated event) {
    return event.minor() == Minor.NOTE
            && Objects.equals(event.registryAuth(), service.registryAuth())
            && canSkipRecording(service, event.declared())
        ? Optional.empty()
        : Optional.of(
            new ServiceUpdated(
                event.spec(),
                event.registryAuth(),
                event.addresses(),
                null,
                event.declared(),
                null));
  }

  private static boolean keepsCredentials(Service service, UpdateService update) {
    return Objects.equals(update.registryAuth(), service.registryAuth());
  }

  private static boolean changesDeclaredReplicas(Service service, @Nullable Replicated declared) {
    return declared != null
        && !Objects.equals(declared.replicas(), service.automation().declaredReplicas());
  }

  /** Whether the declared count is absent or already recorded, so that no NOTE is needed for it. */
  private static boolean canSkipRecording(Service service, @Nullable Replicated declared) {
    return declared == null
        || declared.replicas() == null
        || !changesDeclaredReplicas(service, declared);
  }
}
