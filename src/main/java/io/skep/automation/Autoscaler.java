package io.skep.automation;

import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.model.limit.Exceeded;
import io.skep.model.limit.Limits;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to measure the load of each autoscaled service; {@link ScalingPlan} turns a
 * measurement into a replica count.
 *
 * <p>Intervals and cooldowns are counted in ticks, so a jump of the clock affects neither. The wall
 * clock is read once per service, to see how much of its cooldown passed under earlier leaders.
 */
public final class Autoscaler implements ControlLoop<LoadQuestion, Load> {
  private final Limits limits;
  private final Duration interval;
  private final Map<ServiceId, Watch> watches =
      new TreeMap<>(Comparator.comparing(ServiceId::value));

  /** The sum of all ticks: the monotonic clock on which all times in this class are measured. */
  private Duration time = Duration.ZERO;

  private long questions;

  private static final class Watch {
    final Troubles troubles;
    ServiceSpec spec;
    @Nullable Autoscaling scaling;
    Duration calmAt = Duration.ZERO;
    Duration nextLook = Duration.ZERO;
    long rounds;
    @Nullable LoadQuestion question;
    Duration askedAt = Duration.ZERO;
    @Nullable ScalingPlan executing;

    /** Whether the service was scaled since the last tick, even if a user has undone that. */
    boolean scaled;

    Watch(Service service) {
      troubles = new Troubles(service.name());
      spec = service.spec();
      scaling = Autoscaling.of(spec).orElse(null);
    }

    Duration cooldown() {
      return scaling == null ? Duration.ZERO : scaling.cooldown();
    }
  }

  /** {@code interval} is the time between two measurements of a service. */
  public Autoscaler(Limits limits, Duration interval) {
    this.limits = limits;
    this.interval = interval;
  }

  @Override
  public String name() {
    return "autoscaler";
  }

  @Override
  public boolean concerns(ServiceSpec spec) {
    return Autoscaling.isAsked(spec);
  }

  @Override
  public List<Step<LoadQuestion>> tick(SwarmView view, Duration passed, Instant now) {
    time = time.plus(passed);
    view.services()
        .forEach(
            (id, entry) -> {
              if (concerns(entry.value().spec())) {
                watches.computeIfAbsent(id, unseen -> firstSight(entry.value(), now));
              }
            });
    List<Step<LoadQuestion>> steps = new ArrayList<>();
    for (var all = watches.entrySet().iterator(); all.hasNext(); ) {
      var each = all.next();
      Watch watch = each.getValue();
      Service service = view.service(each.getKey()).map(entry -> entry.value()).orElse(null);
      if (service != null && concerns(service.spec())) {
        steps.addAll(follow(watch, service));
        steps.addAll(look(view, each.getKey(), watch, service));
      } else {
        steps.addAll(cancel(watch));
        all.remove();
      }
    }
    return steps;
  }

  /**
   * Starts tracking a service. The clocks of two leaders may differ by any amount, so the remaining
   * cooldown is raised to at least one interval, and capped at the full cooldown.
   */
  private Watch firstSight(Service service, Instant now) {
    Watch watch = new Watch(service);
    Duration left = watch.cooldown().minus(Duration.between(service.updatedAt(), now));
    watch.calmAt = time.plus(Durations.min(watch.cooldown(), Durations.max(left, interval)));
    return watch;
  }

  /** Restarts the cooldown if the service has changed or is still being updated. */
  private List<Step<LoadQuestion>> follow(Watch watch, Service service) {
    if (!watch.scaled && service.stable().hasSettled() && service.spec().equals(watch.spec)) {
      return List.of();
    }
    Autoscaling scaling = Autoscaling.of(service.spec()).orElse(null);
    if (scaling != null && !scaling.equals(watch.scaling)) {
      watch.troubles.clear();
      watch.nextLook = time;
    }
    watch.scaled = false;
    watch.spec = service.spec();
    watch.scaling = scaling;
    watch.calmAt = time.plus(watch.cooldown());
    return cancel(watch);
  }

  private List<Step<LoadQuestion>> look(
      SwarmView view, ServiceId id, Watch watch, Service service) {
    Autoscaling scaling = watch.scaling;
    long replicas = service.spec().replicas().orElse(0L);
    if (scaling == null) {
      return watch.troubles.raise(
          Autoscaling.fault(service.spec()).map(SpecFault::message).orElseThrow());
    }
    if (watch.question != null) {
      return time.compareTo(watch.askedAt.plus(PATIENCE)) < 0 ? List.of() : giveUp(watch);
    }
    if (replicas == 0 || service.isStopped()) {
      watch.troubles.clear();
      return List.of();
    }
    List<Step<LoadQuestion>> pause = watch.troubles.followPause(service);
    if (watch.executing != null
        || !service.stable().hasSettled()
        || time.compareTo(watch.nextLook) < 0) {
      return pause;
    }
    if (scaling.within(replicas) != replicas) {
      watch.nextLook = time.plus(interval);
      return carryOut(watch, ScalingPlan.intoBounds(view, limits, id, scaling));
    }
    if (time.compareTo(watch.calmAt) < 0) {
      return List.of();
    }
    watch.nextLook = time.plus(interval);
    watch.askedAt = time;
    watch.question = ScalingPlan.question(view, id, scaling, ++questions, watch.rounds++);
    return List.of(new Step.Ask<>(watch.question));
  }

  private static List<Step<LoadQuestion>> giveUp(Watch watch) {
    List<Step<LoadQuestion>> steps = new ArrayList<>(cancel(watch));
    steps.addAll(
        watch.troubles.raise("its load was not measured within " + PATIENCE.toSeconds() + " s"));
    return steps;
  }

  private static List<Step<LoadQuestion>> cancel(Watch watch) {
    LoadQuestion question = watch.question;
    watch.question = null;
    return question == null ? List.of() : List.of(new Step.Cancel<>(question));
  }

  @Override
  public List<Step<LoadQuestion>> observed(SwarmView view, LoadQuestion question, Load load) {
    Watch watch = waitingFor(question);
    return watch == null
        ? List.of()
        : carryOut(watch, ScalingPlan.of(view, limits, question, load));
  }

  @Override
  public List<Step<LoadQuestion>> failed(SwarmView view, LoadQuestion question, String reason) {
    Watch watch = waitingFor(question);
    return watch == null ? List.of() : watch.troubles.raise(reason);
  }

  /** Clears the pending request and returns its service's state; null if the request is stale. */
  private @Nullable Watch waitingFor(LoadQuestion question) {
    Watch watch = watches.get(question.id());
    if (watch == null || !question.equals(watch.question)) {
      return null;
    }
    watch.question = null;
    return watch;
  }

  private static List<Step<LoadQuestion>> carryOut(Watch watch, ScalingPlan plan) {
    Step<LoadQuestion> change = plan.change();
    if (change == null) {
      return conclude(watch, plan);
    }
    watch.executing = plan;
    return List.of(change);
  }

  @Override
  public List<Step<LoadQuestion>> executed(
      SwarmView view, Step.Change<LoadQuestion> change, CommandResult result) {
    Watch watch = watches.get(change.id());
    ScalingPlan plan = watch == null ? null : watch.executing;
    if (watch == null || plan == null) {
      return List.of();
    }
    watch.executing = null;
    watch.scaled = result instanceof CommandResult.Done;
    return Troubles.of(result)
        .map(watch.troubles::<LoadQuestion>raise)
        .orElseGet(() -> conclude(watch, plan));
  }

  private static List<Step<LoadQuestion>> conclude(Watch watch, ScalingPlan plan) {
    Exceeded held = plan.held();
    if (held == null) {
      watch.troubles.clear();
      return List.of();
    }
    return watch.troubles.raise(
        "it needs more replicas than the setting " + held.limit().setting() + " allows");
  }

  @Override
  public boolean isIdle() {
    return watches.isEmpty();
  }

  @Override
  public List<Trouble> troubles() {
    return watches.values().stream().flatMap(watch -> watch.troubles.present().stream()).toList();
  }
}
