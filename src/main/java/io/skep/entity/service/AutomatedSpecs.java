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
 * autoscaled replicas and the tracked image digest. Without automation, the spec is used as is.
 */
public final class AutomatedSpecs {
  private static final Placement ANYWHERE = new Placement(null, null, 0, null);

  private AutomatedSpecs() {}

  /** Whether the spec enables a schedule, autoscaling or image tracking. */
  public static boolean isAutomated(ServiceSpec spec) {
    return Schedule.isAsked(spec) || Autoscaling.isAsked(spec) || ImageTracking.isAsked(spec);
  }

  /** Whether the service is autoscaled both now and with the next spec. */
  public static boolean staysAutoscaled(Service service, ServiceSpec next) {
    return Autoscaling.isAsked(service.spec()) && Autoscaling.of(next).isPresent();
  }

  /**
   * Whether the update is a deploy to an unpaused service that has the rebalance label, which Skep
   * sets itself and a stack file therefore does not contain.
   */
  static boolean meetsRebalance(Service service, UpdateService update) {
    return update.source() == Source.DECLARED
        && !service.hasPaused()
        && service.spec().label(RebalanceLabel.LABEL).isPresent();
  }

  /** Returns the spec with its replicas clamped to its autoscaling bounds. */
  public static ServiceSpec bounded(ServiceSpec spec) {
    return withReplicas(spec, spec.replicas().orElse(1L));
  }

  /** Returns the earlier spec as a rollback applies it: autoscaled replicas carry over. */
  public static ServiceSpec restored(Service service, ServiceSpec earlier) {
    return Autoscaling.isAsked(service.spec())
        ? withReplicas(earlier, service.spec().replicas().orElse(1L))
        : bounded(earlier);
  }

  /**
   * Returns the spec to roll back to when an update fails; null if there is none. A failed
   * rebalance reverts only the rebalance, because the application was running well before it.
   */
  public static @Nullable ServiceSpec fallback(Service service) {
    ServiceSpec previous = service.previousSpec();
    if (service.automation().rebalanced()) {
      return withoutRebalance(service.spec());
    }
    return previous == null ? null : restored(service, previous);
  }

  /** Returns the spec that an update results in; the current one if it changes nothing. */
  public static ServiceSpec updated(Service service, UpdateService update) {
    return RestartLabel.inUpdate(service.spec(), merged(service, update));
  }

  private static ServiceSpec merged(Service service, UpdateService update) {
    ServiceSpec now = service.spec();
    if (!isAutomated(update.spec()) && !meetsRebalance(service, update)) {
      return update.spec();
    }
    Long asked = askedReplicas(service, update);
    long replicas = asked == null ? now.replicas().orElse(1L) : asked;
    ServiceSpec next = withReplicas(update.spec(), replicas);
    boolean deploys = update.source() == Source.DECLARED;
    boolean unresolved = next.image().equals(now.image().replaceFirst("@.*", ""));
    ServiceSpec pinned = unresolved && !next.image().isEmpty() ? next.withImage(now.image()) : next;
    if (deploys && comparable(pinned).equals(comparable(withReplicas(now, replicas)))) {
      return withReplicas(now, replicas);
    }
    return ImageTracking.isAsked(next) ? pinned : next;
  }

  /**
   * Returns the replicas that an update requests; null if it leaves them to the autoscaler. A
   * number that the client merely repeats, from its last deploy or from the spec that it read, is
   * no request.
   */
  public static @Nullable Long askedReplicas(Service service, UpdateService update) {
    Long named = named(update.spec());
    Long repeated =
        switch (update.source()) {
          case DECLARED -> service.automation().declaredReplicas();
          case EDITED -> replicasAt(service, update.expectedRevision());
        };
    return named == null || named.equals(repeated) ? null : named;
  }

  /**
   * Returns the spec with the replicas of the last deploy if it is autoscaled, so that deploying
   * the result leaves the replicas to the autoscaler.
   */
  public static ServiceSpec asDeclared(Service service, ServiceSpec spec) {
    Replicated declared = new Replicated(service.automation().declaredReplicas());
    return Autoscaling.of(spec).isPresent()
        ? spec.withMode(new ServiceMode(declared, null, null, null))
        : spec;
  }

  /** Returns the user-declared replicas to store with an update; null without autoscaling. */
  static @Nullable Replicated declared(Service service, UpdateService update) {
    if (!Autoscaling.isAsked(update.spec())) {
      return null;
    }
    boolean keeps =
        update.source() == Source.EDITED
            && Autoscaling.isAsked(service.spec())
            && askedReplicas(service, update) == null;
    return new Replicated(keeps ? service.automation().declaredReplicas() : named(update.spec()));
  }

  /** Whether the specs differ at most in the replicas of an autoscaled service. */
  static boolean isScaled(ServiceSpec now, ServiceSpec next) {
    return Autoscaling.isAsked(now) && now.withMode(next.mode()).equals(next);
  }

  /** Whether the specs of a scheduled job differ at most in the {@code --force} counter. */
  static boolean isForced(ServiceSpec now, ServiceSpec next) {
    return Schedule.isAsked(now) && unforced(now).equals(unforced(next));
  }

  /** Returns the replicas that the spec states explicitly; null if it states none. */
  public static @Nullable Long named(ServiceSpec spec) {
    ServiceMode mode = spec.mode();
    Replicated replicated = mode == null ? null : mode.replicated();
    return replicated == null ? null : replicated.replicas();
  }

  private static @Nullable Long replicasAt(Service service, long revision) {
    Automatic last = service.automation().automatic();
    return last != null && revision < service.revision()
        ? last.from()
        : service.spec().replicas().orElse(null);
  }

  private static ServiceSpec withReplicas(ServiceSpec spec, long replicas) {
    return Autoscaling.of(spec)
        .map(bounds -> new Replicated(bounds.within(replicas)))
        .map(within -> spec.withMode(new ServiceMode(within, null, null, null)))
        .orElse(spec);
  }

  /**
   * Returns the spec without the fields that no stack file contains: the rebalance label, and the
   * image's platforms, which the Docker CLI adds only when it queries the registry.
   */
  static ServiceSpec comparable(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    Placement was = task == null || task.placement() == null ? ANYWHERE : task.placement();
    Placement placement =
        new Placement(was.constraints(), was.preferences(), was.maxReplicas(), null);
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

  private static ServiceSpec unforced(ServiceSpec spec) {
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
