package io.skep.automation;

import io.skep.command.admission.LimitRules;
import io.skep.command.admission.Usage;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Exceeded;
import io.skep.model.limit.Limits;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.Autoscaling.Metric;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An autoscaling decision, by the rule of Kubernetes' Horizontal Pod Autoscaler: use as many
 * replicas as bring the load per replica to its target.
 *
 * @param change null if the replica count stays the same
 * @param exceededLimit the swarm limit that allows fewer replicas than are needed; null if there is
 *     none
 */
public record ScalingPlan(
    LoopStep.@Nullable ServiceChange<LoadRequest> change, @Nullable Exceeded exceededLimit) {
  /** A load within this fraction of the target changes nothing. */
  private static final double TOLERANCE = 0.1;

  private static final int SAMPLE_SIZE = 10;
  private static final ScalingPlan NO_CHANGE = new ScalingPlan(null, null);

  /** Returns the request for a load measurement; each {@code round} samples the next tasks. */
  static LoadRequest loadRequest(
      SwarmView view, ServiceId id, Autoscaling scaling, long requestNumber, long round) {
    List<TaskId> running =
        view.tasksOf(id).stream()
            .filter(
                task ->
                    view.task(task)
                        .filter(it -> it.value().isRunnable())
                        .filter(it -> it.value().state() == TaskState.RUNNING)
                        .isPresent())
            .sorted(Comparator.comparing(TaskId::value))
            .toList();
    boolean needsTaskStats = scaling.targets().keySet().stream().anyMatch(it -> it != Metric.QUERY);
    List<TaskId> sample =
        IntStream.range(0, needsTaskStats ? Math.min(SAMPLE_SIZE, running.size()) : 0)
            .mapToObj(i -> running.get(Math.floorMod(round * SAMPLE_SIZE + i, running.size())))
            .toList();
    long revision = view.service(id).orElseThrow().value().revision();
    return new LoadRequest(requestNumber, id, revision, running.size(), sample, scaling.query());
  }

  /** Plans from a measured load, which is ignored if the service has changed since the request. */
  public static ScalingPlan of(SwarmView view, Limits limits, LoadRequest request, Load load) {
    Service service = view.service(request.id()).map(it -> it.value()).orElse(null);
    Autoscaling scaling = service == null ? null : Autoscaling.of(service.spec()).orElse(null);
    if (service == null
        || scaling == null
        || service.revision() != request.revision()
        || !service.withoutCanaries().hasNoOpenUpdate() // mid-update, not counting a canary trial
        || request.running() == 0) {
      return NO_CHANGE;
    }
    long current = service.spec().replicas().orElse(0L);
    double needed =
        scaling.targets().entrySet().stream()
            .mapToDouble(each -> total(each.getKey(), request, load) / each.getValue())
            .max()
            .orElseThrow();
    if (current == 0 || !Double.isFinite(needed)) {
      return NO_CHANGE;
    }
    long byLoad = replicas(scaling, current, needed);
    long volumeLimit = VolumeCapacity.maxReplicas(view, request.id(), service.spec());
    long desired = Math.min(byLoad, Math.max(current, volumeLimit));
    String reason =
        describeLoads(scaling, request, load)
            + (desired < byLoad ? "; its cluster volumes suffice for " + volumeLimit : "");
    // Don't scale down for tasks that are failing or starting: they only seem to have no load.
    return desired < current && desired >= request.running()
        ? NO_CHANGE
        : scaleTo(view, limits, request.id(), desired, reason);
  }

  /** Scales a service back to within its minimum and maximum, regardless of load and cooldown. */
  static ScalingPlan intoBounds(SwarmView view, Limits limits, ServiceId id, Autoscaling scaling) {
    long current = view.service(id).orElseThrow().value().spec().replicas().orElse(0L);
    String reason = "the replicas must be between " + scaling.min() + " and " + scaling.max();
    return scaleTo(view, limits, id, scaling.clamp(current), reason);
  }

  /** Returns the replica count for a load that would put {@code needed} tasks exactly on target. */
  static long replicas(Autoscaling scaling, long current, double needed) {
    boolean near = Math.abs(needed - current) <= TOLERANCE * current;
    return Math.clamp(near ? current : (long) Math.ceil(needed), scaling.min(), scaling.max());
  }

  private static double total(Metric metric, LoadRequest request, Load load) {
    return switch (metric) {
      case CPU -> load.cpu() * request.running();
      case MEMORY -> load.memory() * request.running();
      case QUERY -> load.query(); // a PromQL query, whose value is already a total
    };
  }

  private static String describeLoads(Autoscaling scaling, LoadRequest request, Load load) {
    return scaling.targets().entrySet().stream()
        .map(
            each ->
                String.format(
                    Locale.ROOT,
                    "%s is %.1f for each task, the target %s",
                    each.getKey().name().toLowerCase(Locale.ROOT),
                    total(each.getKey(), request, load) / request.running(),
                    each.getValue()))
        .collect(Collectors.joining("; "));
  }

  /** Scales toward the desired count. A binary search finds the highest that the limits allow. */
  private static ScalingPlan scaleTo(
      SwarmView view, Limits limits, ServiceId id, long desired, String reason) {
    ServiceSpec spec = view.service(id).orElseThrow().value().spec();
    long current = spec.replicas().orElse(0L);
    LongFunction<LoopStep.ServiceChange<LoadRequest>> change =
        replicas ->
            LoopStep.ServiceChange.to(
                view,
                id,
                Automatic.Kind.SCALING,
                spec.withMode(new ServiceMode(new Replicated(replicas), null, null, null)),
                reason);
    if (desired <= current) {
      return desired == current ? NO_CHANGE : new ScalingPlan(change.apply(desired), null);
    }
    Usage usage = new Usage(limits, view);
    long allowed = current;
    Exceeded exceededLimit = null;
    for (long upperBound = desired; allowed < upperBound; ) {
      long candidate = exceededLimit == null ? upperBound : (allowed + upperBound + 1) / 2;
      Optional<Exceeded> refusal = refusal(view, limits, usage, change.apply(candidate));
      if (refusal.isPresent()) {
        exceededLimit = refusal.get();
        upperBound = candidate - 1;
      } else {
        allowed = candidate;
      }
    }
    return new ScalingPlan(allowed == current ? null : change.apply(allowed), exceededLimit);
  }

  private static Optional<Exceeded> refusal(
      SwarmView view, Limits limits, Usage usage, LoopStep.ServiceChange<?> change) {
    String id = change.id().value();
    LimitRules.Claim claim = // whether the service alone is too large, and what it would use
        LimitRules.claim(limits, view, EntityKind.SERVICE, id, change.command()).orElseThrow();
    return claim.refusal().or(() -> usage.reserve(EntityKind.SERVICE, id, claim.demand()));
  }
}
