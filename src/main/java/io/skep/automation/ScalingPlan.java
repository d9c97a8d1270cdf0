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
 * @param held the swarm limit that allows fewer replicas than are needed; null if there is none
 */
public record ScalingPlan(Step.@Nullable Change<LoadQuestion> change, @Nullable Exceeded held) {
  /** A load within this fraction of the target changes nothing. */
  private static final double TOLERANCE = 0.1;

  private static final int SAMPLE = 10;
  private static final ScalingPlan NOTHING = new ScalingPlan(null, null);

  /**
   * Returns the request for the next measurement.
   *
   * @param round counts the service's measurements, so that the sample rotates through its tasks
   */
  static LoadQuestion question(
      SwarmView view, ServiceId id, Autoscaling scaling, long number, long round) {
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
    boolean ofTasks = scaling.targets().keySet().stream().anyMatch(it -> it != Metric.QUERY);
    List<TaskId> sample =
        IntStream.range(0, ofTasks ? Math.min(SAMPLE, running.size()) : 0)
            .mapToObj(i -> running.get(Math.floorMod(round * SAMPLE + i, running.size())))
            .toList();
    long revision = view.service(id).orElseThrow().value().revision();
    return new LoadQuestion(number, id, revision, running.size(), sample, scaling.query());
  }

  /** Plans from a measured load, which is ignored if the service has changed since the request. */
  public static ScalingPlan of(SwarmView view, Limits limits, LoadQuestion question, Load load) {
    Service service = view.service(question.id()).map(it -> it.value()).orElse(null);
    Autoscaling scaling = service == null ? null : Autoscaling.of(service.spec()).orElse(null);
    if (service == null
        || scaling == null
        || service.revision() != question.revision()
        || !service.stable().hasSettled()
        || question.running() == 0) {
      return NOTHING;
    }
    long present = service.spec().replicas().orElse(0L);
    double needed =
        scaling.targets().entrySet().stream()
            .mapToDouble(each -> total(each.getKey(), question, load) / each.getValue())
            .max()
            .orElseThrow();
    if (present == 0 || !Double.isFinite(needed)) {
      return NOTHING;
    }
    long asked = replicas(scaling, present, needed);
    long room = VolumeRoom.of(view, question.id(), service.spec());
    long wanted = Math.min(asked, Math.max(present, room));
    String reason =
        loads(scaling, question, load)
            + (wanted < asked ? "; its cluster volumes suffice for " + room : "");
    // Don't scale down for tasks that are failing or starting: they only seem to have no load.
    return wanted < present && wanted >= question.running()
        ? NOTHING
        : towards(view, limits, question.id(), wanted, reason);
  }

  /** Scales a service back to within its minimum and maximum, regardless of load and cooldown. */
  static ScalingPlan intoBounds(SwarmView view, Limits limits, ServiceId id, Autoscaling scaling) {
    long present = view.service(id).orElseThrow().value().spec().replicas().orElse(0L);
    String reason = "the replicas must be between " + scaling.min() + " and " + scaling.max();
    return towards(view, limits, id, scaling.within(present), reason);
  }

  /** Returns the replica count for a load that would put {@code needed} tasks exactly on target. */
  static long replicas(Autoscaling scaling, long present, double needed) {
    boolean near = Math.abs(needed - present) <= TOLERANCE * present;
    return Math.clamp(near ? present : (long) Math.ceil(needed), scaling.min(), scaling.max());
  }

  private static double total(Metric metric, LoadQuestion question, Load load) {
    return switch (metric) {
      case CPU -> load.cpu() * question.running();
      case MEMORY -> load.memory() * question.running();
      case QUERY -> load.query();
    };
  }

  private static String loads(Autoscaling scaling, LoadQuestion question, Load load) {
    return scaling.targets().entrySet().stream()
        .map(
            each ->
                String.format(
                    Locale.ROOT,
                    "%s is %.1f for each task, the target %s",
                    each.getKey().name().toLowerCase(Locale.ROOT),
                    total(each.getKey(), question, load) / question.running(),
                    each.getValue()))
        .collect(Collectors.joining("; "));
  }

  /** Scales toward the desired count; finds by binary search the most that swarm limits allow. */
  private static ScalingPlan towards(
      SwarmView view, Limits limits, ServiceId id, long wanted, String reason) {
    ServiceSpec spec = view.service(id).orElseThrow().value().spec();
    long present = spec.replicas().orElse(0L);
    LongFunction<Step.Change<LoadQuestion>> change =
        replicas ->
            Step.Change.to(
                view,
                id,
                Automatic.Kind.SCALING,
                spec.withMode(new ServiceMode(new Replicated(replicas), null, null, null)),
                reason);
    if (wanted <= present) {
      return wanted == present ? NOTHING : new ScalingPlan(change.apply(wanted), null);
    }
    Usage usage = new Usage(limits, view);
    long allowed = present;
    Exceeded held = null;
    for (long most = wanted; allowed < most; ) {
      long tried = held == null ? most : (allowed + most + 1) / 2;
      Optional<Exceeded> refusal = refusal(view, limits, usage, change.apply(tried));
      if (refusal.isPresent()) {
        held = refusal.get();
        most = tried - 1;
      } else {
        allowed = tried;
      }
    }
    return new ScalingPlan(allowed == present ? null : change.apply(allowed), held);
  }

  private static Optional<Exceeded> refusal(
      SwarmView view, Limits limits, Usage usage, Step.Change<?> change) {
    String id = change.id().value();
    LimitRules.Claim claim =
        LimitRules.claim(limits, view, EntityKind.SERVICE, id, change.command()).orElseThrow();
    return claim.refusal().or(() -> usage.reserve(EntityKind.SERVICE, id, claim.demand()));
  }
}
