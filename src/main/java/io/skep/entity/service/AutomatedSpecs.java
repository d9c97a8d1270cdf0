package io.skep.entity.service;

import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceCommand.UpdateService.Source;
import io.skep.model.Immutable;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.ImageTracking;
import io.skep.model.spec.Placement;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.RestartLabel;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges the spec that a user submits with the values that automation has set on the service: the
 * autoscaled replicas and the tracked image digest. Without automation, the spec is used as is. An
 * update's source is {@code WHOLE_SPEC} for a deploy, and {@code EDITED} if the client read the
 * spec and changed it. "Declared" replicas are the number that a user last requested. A rebalance
 * moves tasks to even out the nodes' load; Skep starts it by setting a label.
 */
public final class AutomatedSpecs {
  private static final Placement EMPTY_PLACEMENT = new Placement(null, null, 0, null);

  private AutomatedSpecs() {}

  /** Whether the spec enables a schedule, autoscaling or image tracking. */
  public static boolean isAutomated(ServiceSpec spec) {
    return Schedule.isSetOn(spec)
        || Autoscaling.isRequested(spec)
        || ImageTracking.isRequested(spec);
  }

  /** Whether the service is autoscaled both now and with the next spec. */
  public static boolean staysAutoscaled(Service service, ServiceSpec next) {
    return Autoscaling.isRequested(service.spec()) && Autoscaling.of(next).isPresent();
  }

  /**
   * Whether the update is a deploy to an unpaused service that has the rebalance label, which Skep
   * sets itself and a stack file therefore does not contain.
   */
  static boolean isDeployAfterRebalance(Service service, UpdateService update) {
    return update.source() == Source.WHOLE_SPEC
        && !service.hasPausedUpdate()
        && service.spec().label(RebalanceLabel.LABEL).isPresent();
  }

  public static ServiceSpec clampToAutoscaling(ServiceSpec spec) {
    return withReplicas(spec, spec.replicas().orElse(1L));
  }

  /** Returns the earlier spec as a rollback applies it: autoscaled replicas carry over. */
  public static ServiceSpec forRollback(Service service, ServiceSpec earlier) {
    return Autoscaling.isRequested(service.spec())
        ? withReplicas(earlier, service.spec().replicas().orElse(1L))
        : clampToAutoscaling(earlier);
  }

  /**
   * Returns the spec to roll back to when an update fails; null if there is none. A failed
   * rebalance reverts only the rebalance, because the application was running well before it.
   */
  public static @Nullable ServiceSpec rollbackTarget(Service service) {
    ServiceSpec previous = service.previousSpec();
    if (service.automation().rebalanced()) {
      return withoutRebalance(service.spec());
    }
    return previous == null ? null : forRollback(service, previous);
  }

  /** Returns the spec that an update results in; the current one if it changes nothing. */
  public static ServiceSpec afterUpdate(Service service, UpdateService update) {
    return RestartLabel.dropIfOutdated(service.spec(), merged(service, update));
  }

  private static ServiceSpec merged(Service service, UpdateService update) {
    ServiceSpec current = service.spec();
    if (!isAutomated(update.spec()) && !isDeployAfterRebalance(service, update)) {
      return update.spec();
    }
    Long requested = requestedReplicas(service, update);
    long replicas = requested == null ? current.replicas().orElse(1L) : requested;
    ServiceSpec next = withReplicas(update.spec(), replicas);
    boolean isDeploy = update.source() == Source.WHOLE_SPEC;
    boolean sameImageWithoutDigest = next.image().equals(current.image().replaceFirst("@.*", ""));
    ServiceSpec withOldDigest =
        sameImageWithoutDigest && !next.image().isEmpty() ? next.withImage(current.image()) : next;
    // A deploy of an unchanged stack file keeps the current spec.
    if (isDeploy && normalize(withOldDigest).equals(normalize(withReplicas(current, replicas)))) {
      return withReplicas(current, replicas);
    }
    return ImageTracking.isRequested(next) ? withOldDigest : next;
  }

  /**
   * Returns the replicas that an update requests; null if it leaves them to the autoscaler. A
   * number that only repeats the client's last deploy, or the spec that it read, is no request.
   */
  public static @Nullable Long requestedReplicas(Service service, UpdateService update) {
    Long explicit = explicitReplicas(update.spec());
    Long repeated =
        switch (update.source()) {
          case WHOLE_SPEC -> service.automation().declaredReplicas();
          case EDITED -> replicasAt(service, update.expectedRevision());
        };
    return explicit == null || explicit.equals(repeated) ? null : explicit;
  }

  /** If autoscaled, sets the declared replicas, so that a deploy of the result does not scale. */
  public static ServiceSpec withDeclaredReplicas(Service service, ServiceSpec spec) {
    Replicated declared = new Replicated(service.automation().declaredReplicas());
    return Autoscaling.of(spec).isPresent()
        ? spec.withMode(new ServiceMode(declared, null, null, null))
        : spec;
  }

  /** Returns the user-declared replicas to store with an update; null without autoscaling. */
  static @Nullable Replicated declaredReplicas(Service service, UpdateService update) {
    if (!Autoscaling.isRequested(update.spec())) {
      return null;
    }
    boolean keepsDeclared =
        update.source() == Source.EDITED
            && Autoscaling.isRequested(service.spec())
            && requestedReplicas(service, update) == null;
    return new Replicated(
        keepsDeclared ? service.automation().declaredReplicas() : explicitReplicas(update.spec()));
  }

  /** Whether the specs differ at most in the replicas of an autoscaled service. */
  static boolean differsOnlyInReplicas(ServiceSpec current, ServiceSpec next) {
    return Autoscaling.isRequested(current) && current.withMode(next.mode()).equals(next);
  }

  static boolean differsOnlyInForceCounter(ServiceSpec current, ServiceSpec next) {
    return Schedule.isSetOn(current)
        && withoutForceCounter(current).equals(withoutForceCounter(next));
  }

  public static @Nullable Long explicitReplicas(ServiceSpec spec) {
    ServiceMode mode = spec.mode();
    Replicated replicated = mode == null ? null : mode.replicated();
    return replicated == null ? null : replicated.replicas();
  }

  private static @Nullable Long replicasAt(Service service, long revision) {
    Automatic last = service.automation().automatic();
    // If the latest update was an automatic scaling, from() is the number of replicas before it.
    return last != null && revision < service.revision()
        ? last.from()
        : service.spec().replicas().orElse(null);
  }

  private static ServiceSpec withReplicas(ServiceSpec spec, long replicas) {
    return Autoscaling.of(spec)
        .map(bounds -> new Replicated(bounds.clamp(replicas)))
        .map(clamped -> spec.withMode(new ServiceMode(clamped, null, null, null)))
        .orElse(spec);
  }

  /**
   * Returns the spec without the fields that no stack file contains: the rebalance label, and the
   * image's platforms, which the Docker CLI adds only when it queries the registry.
   */
  static ServiceSpec normalize(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    Placement original =
        task == null || task.placement() == null ? EMPTY_PLACEMENT : task.placement();
    Placement placement =
        new Placement(original.constraints(), original.preferences(), original.maxReplicas(), null);
    return withoutRebalance(spec)
        .withTaskTemplate(task == null ? null : task.withPlacement(placement));
  }

  private static ServiceSpec withoutRebalance(ServiceSpec spec) {
    Map<String, String> labels = new TreeMap<>(Immutable.sortedOrEmpty(spec.labels()));
    labels.remove(RebalanceLabel.LABEL);
    return new ServiceSpec(
        spec.name(),
        labels,
        spec.taskTemplate(),
        spec.mode(),
        spec.updateConfig(),
        spec.rollbackConfig(),
        spec.networks(),
        spec.endpointSpec());
  }

  private static ServiceSpec withoutForceCounter(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    return task == null
        ? spec
        : spec.withTaskTemplate(
            new TaskSpec(
                task.containerSpec(),
                task.pluginSpec(),
                task.networkAttachmentSpec(),
                task.resources(),
                task.restartPolicy(),
                task.placement(),
                task.networks(),
                task.logDriver(),
                0,
                task.runtime()));
  }
}
