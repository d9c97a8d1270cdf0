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
import io.skep.orchestrator.JobRuns;
import io.skep.orchestrator.TrialSwarm;
import io.skep.state.LoggedEvent;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the recorded automatic updates (scheduled runs, scaling, image tracking, rebalancing) in
 * a what-if replay, because past loads and digests cannot be observed again. A recorded update has
 * a full spec, but the service's spec may differ in the replay. So only the update's own change is
 * applied, and only if the service's labels still request that kind of automation.
 */
final class ReplayedAutomation {
  private final TrialSwarm swarm;
  private final Timeline time;
  private final Limits limits;

  /** Job runs that became due while the previous run was still in progress. */
  private final Map<ServiceId, LateRun> late = new TreeMap<>();

  private record LateRun(LoggedEvent event, long revision) {}

  ReplayedAutomation(TrialSwarm swarm, Timeline time, Limits limits) {
    this.swarm = swarm;
    this.time = time;
    this.limits = limits;
  }

  /** Repeats a recorded update that is due. */
  void repeat(LoggedEvent event, Automatic.Kind kind) {
    ServiceId id = new ServiceId(event.id());
    Service service = swarm.view().service(id).map(Versioned::value).orElse(null);
    if (service == null) {
      return;
    }
    if (kind == Automatic.Kind.RUN && isRunning(id)) {
      late.put(id, new LateRun(event, service.revision()));
      return;
    }
    ServiceUpdated recorded = (ServiceUpdated) event.recorded().event();
    Meta then = event.recorded().meta();
    Meta meta = new Meta(time.instant(), then.principal(), then.cause());
    changed(service, recorded.spec(), kind).stream()
        .flatMap(spec -> events(id, service, spec, recorded.automatic()).stream())
        .forEach(updated -> swarm.append(event.persistenceId(), updated, meta));
  }

  /** Starts the late runs that can start. Drops one if a new revision has already rerun the job. */
  void catchUp() {
    for (ServiceId id : List.copyOf(late.keySet())) {
      LateRun run = isRunning(id) ? null : late.remove(id);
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

  private boolean isRunning(ServiceId id) {
    return swarm.view().services().containsKey(id)
        && JobRuns.isUnderWay(swarm.view(), id, time.instant(), limits);
  }

  private static Optional<ServiceSpec> changed(
      Service service, ServiceSpec recorded, Automatic.Kind kind) {
    ServiceSpec now = service.spec();
    return switch (kind) {
      case RUN -> Optional.of(now).filter(spec -> spec.label(Schedule.LABEL).isPresent());
      case SCALING ->
          Optional.of(scaledLike(now, recorded))
              .filter(spec -> !spec.equals(now) && now.replicas().orElse(0L) > 0);
      case IMAGE ->
          ImageTracking.isAsked(now) && ImagePlan.tag(now).equals(ImagePlan.tag(recorded))
              ? Optional.of(now.withImage(recorded.image())).filter(spec -> !spec.equals(now))
              : Optional.empty();
      case REBALANCE ->
          recorded
              .label(RebalanceLabel.LABEL)
              .map(moves -> moves.replaceFirst("^\\d+", String.valueOf(service.revision() + 1)))
              .map(moves -> now.withLabel(RebalanceLabel.LABEL, moves));
    };
  }

  /** Returns the spec with the recorded spec's replica count, if both are autoscaled. */
  static ServiceSpec scaledLike(ServiceSpec spec, ServiceSpec recorded) {
    boolean follows =
        Autoscaling.isAsked(spec)
            && Autoscaling.isAsked(recorded)
            && spec.replicas().orElse(0L) > 0
            && recorded.replicas().orElse(0L) > 0;
    return AutomatedSpecs.bounded(follows ? spec.withMode(recorded.mode()) : spec);
  }

  /** An update recorded without an automatic mark stays plain: it replaced the previous spec. */
  private List<ServiceEvent> events(
      ServiceId id, Service service, ServiceSpec spec, @Nullable Automatic mark) {
    if (mark == null) {
      return List.of(new ServiceUpdated(spec, service.registryAuth(), null));
    }
    var change =
        new ChangeAutomatically(
            mark.kind(), spec, service.revision(), swarm.view().index(), "as recorded", mark.due());
    return new ServiceDecider(id.value()).decide(service, change)
            instanceof Decision.Accepted<ServiceEvent> accepted
        ? accepted.events()
        : List.of();
  }
}
