package io.skep.whatif;

import io.skep.automation.ImagePlan;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.ChangeAutomatically;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Decision;
import io.skep.model.Meta;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.ImageTracking;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.orchestrator.JobRuns;
import io.skep.state.LoggedEvent;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the recorded automatic updates (scheduled job runs, scaling, new images, rebalancing) in
 * a what-if replay, a simulation of the swarm's history, because past loads and digests cannot be
 * observed again. A recorded update has a full spec, but the spec may differ in the replay. So only
 * the update's own change is applied, and only if the service's labels still request it.
 */
final class ReplayedAutomation {
  private final DryRunSwarm swarm;
  private final Timeline timeline;
  private final Limits limits;

  /** Job runs that became due while the previous run was still in progress. */
  private final Map<ServiceId, LateRun> lateRuns = new TreeMap<>();

  private record LateRun(LoggedEvent event, long revision) {}

  ReplayedAutomation(DryRunSwarm swarm, Timeline timeline, Limits limits) {
    this.swarm = swarm;
    this.timeline = timeline;
    this.limits = limits;
  }

  void repeat(LoggedEvent event, Automatic.Kind kind) {
    ServiceId id = new ServiceId(event.id());
    Service service = swarm.view().service(id).map(Versioned::value).orElse(null);
    if (service == null) {
      return;
    }
    if (kind == Automatic.Kind.RUN && isJobRunning(id)) {
      lateRuns.put(id, new LateRun(event, service.revision()));
      return;
    }
    ServiceUpdated recorded = (ServiceUpdated) event.recorded().event();
    Meta recordedMeta = event.recorded().meta();
    Meta meta = new Meta(timeline.instant(), recordedMeta.principal(), recordedMeta.cause());
    updatedSpec(service, recorded.spec(), kind).stream()
        .flatMap(spec -> events(id, service, spec, recorded.automatic()).stream())
        .forEach(updated -> swarm.append(event.persistenceId(), updated, meta));
  }

  /** Starts the late runs that can start. Drops one if a new revision has already rerun the job. */
  void startLateRuns() {
    for (ServiceId id : List.copyOf(lateRuns.keySet())) {
      LateRun run = isJobRunning(id) ? null : lateRuns.remove(id);
      if (run != null
          && swarm
              .view()
              .service(id)
              .filter(it -> it.value().revision() == run.revision())
              .isPresent()) {
        repeat(run.event(), Automatic.Kind.RUN);
      }
    }
  }

  private boolean isJobRunning(ServiceId id) {
    return swarm.view().services().containsKey(id)
        && JobRuns.isInProgress(swarm.view(), id, timeline.instant(), limits);
  }

  private static Optional<ServiceSpec> updatedSpec(
      Service service, ServiceSpec recorded, Automatic.Kind kind) {
    ServiceSpec current = service.spec();
    return switch (kind) {
      case RUN -> Optional.of(current).filter(spec -> spec.label(Schedule.LABEL).isPresent());
      case SCALING ->
          Optional.of(withReplicasOf(current, recorded))
              .filter(spec -> !spec.equals(current) && current.replicas().orElse(0L) > 0);
      case IMAGE ->
          ImageTracking.isRequested(current)
                  && ImagePlan.tag(current).equals(ImagePlan.tag(recorded))
              ? Optional.of(current.withImage(recorded.image()))
                  .filter(spec -> !spec.equals(current))
              : Optional.empty();
      case REBALANCE ->
          recorded
              .label(RebalanceLabel.LABEL)
              // The label "REVISION:SLOTS" moves the slots' tasks that are older than that
              // revision. Insert the revision that this update creates in the replay.
              .map(label -> label.replaceFirst("^\\d+", String.valueOf(service.revision() + 1)))
              .map(label -> current.withLabel(RebalanceLabel.LABEL, label));
    };
  }

  /** Returns the spec with the recorded spec's replica count, if both are autoscaled. */
  static ServiceSpec withReplicasOf(ServiceSpec spec, ServiceSpec recorded) {
    boolean bothAutoscaled =
        Autoscaling.isRequested(spec)
            && Autoscaling.isRequested(recorded)
            && spec.replicas().orElse(0L) > 0
            && recorded.replicas().orElse(0L) > 0;
    return AutomatedSpecs.clampToAutoscaling(
        bothAutoscaled ? spec.withMode(recorded.mode()) : spec);
  }

  /** An update that was not recorded as automatic is replayed as an ordinary update. */
  private List<ServiceEvent> events(
      ServiceId id, Service service, ServiceSpec spec, @Nullable Automatic automatic) {
    if (automatic == null) {
      return List.of(new ServiceUpdated(spec, service.registryAuth(), null));
    }
    var change =
        new ChangeAutomatically(
            automatic.kind(),
            spec,
            service.revision(),
            swarm.view().index(),
            "as recorded",
            automatic.due());
    return new ServiceDecider(id.value()).decide(service, change)
            instanceof Decision.Accepted<ServiceEvent> accepted
        ? accepted.events()
        : List.of();
  }
}
