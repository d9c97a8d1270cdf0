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
public final class Autoscaler implements ControlLoop<LoadRequest, Load> {
  private final Limits limits; // the swarm's size limits
  private final Duration interval;
  private final Map<ServiceId, ServiceState> states =
      new TreeMap<>(Comparator.comparing(ServiceId::value));

  /** The sum of all ticks: the monotonic clock on which all times in this class are measured. */
  private Duration time = Duration.ZERO;

  private long requestCount;

  private static final class ServiceState {
    final ProblemTracker problems;
    ServiceSpec spec;
    @Nullable Autoscaling scaling;
    Duration cooldownEnd = Duration.ZERO;
    Duration nextCheck = Duration.ZERO;
    long measurementCount;
    @Nullable LoadRequest request;
    Duration requestedAt = Duration.ZERO;
    @Nullable ScalingPlan executing; // the scaling whose command is in flight

    /** Whether the service was scaled since the last tick, even if a user has undone that. */
    boolean scaled;

    ServiceState(Service service) {
      problems = new ProblemTracker(service.name());
      spec = service.spec();
      scaling = Autoscaling.of(spec).orElse(null);
    }

    Duration cooldown() {
      return scaling == null ? Duration.ZERO : scaling.cooldown();
    }
  }

  public Autoscaler(Limits limits, Duration interval) {
    this.limits = limits;
    this.interval = interval;
  }

  @Override
  public String name() {
    return "autoscaler";
  }

  @Override
  public boolean appliesTo(ServiceSpec spec) {
    return Autoscaling.isRequested(spec);
  }

  @Override
  public List<LoopStep<LoadRequest>> tick(SwarmView view, Duration elapsed, Instant now) {
    time = time.plus(elapsed);
    view.services()
        .forEach(
            (id, entry) -> {
              if (appliesTo(entry.value().spec())) {
                states.computeIfAbsent(id, unseen -> initialState(entry.value(), now));
              }
            });
    List<LoopStep<LoadRequest>> steps = new ArrayList<>();
    for (var all = states.entrySet().iterator(); all.hasNext(); ) {
      var each = all.next();
      ServiceState state = each.getValue();
      Service service = view.service(each.getKey()).map(entry -> entry.value()).orElse(null);
      if (service != null && appliesTo(service.spec())) {
        steps.addAll(onServiceChange(state, service));
        steps.addAll(check(view, each.getKey(), state, service));
      } else {
        steps.addAll(cancel(state));
        all.remove();
      }
    }
    return steps;
  }

  /**
   * Starts tracking a service. The clocks of two leaders may differ by any amount, so the remaining
   * cooldown is raised to at least one interval, and capped at the full cooldown.
   */
  private ServiceState initialState(Service service, Instant now) {
    ServiceState state = new ServiceState(service);
    Duration remaining = state.cooldown().minus(Duration.between(service.updatedAt(), now));
    state.cooldownEnd =
        time.plus(Durations.min(state.cooldown(), Durations.max(remaining, interval)));
    return state;
  }

  /** Restarts the cooldown if the service changed or is being updated; ignores canary tasks. */
  private List<LoopStep<LoadRequest>> onServiceChange(ServiceState state, Service service) {
    if (!state.scaled
        && service.withoutCanaries().hasNoOpenUpdate()
        && service.spec().equals(state.spec)) {
      return List.of();
    }
    Autoscaling scaling = Autoscaling.of(service.spec()).orElse(null);
    if (scaling != null && !scaling.equals(state.scaling)) {
      state.problems.clear();
      state.nextCheck = time;
    }
    state.scaled = false;
    state.spec = service.spec();
    state.scaling = scaling;
    state.cooldownEnd = time.plus(state.cooldown());
    return cancel(state);
  }

  /** Takes the next step: reports a problem, enforces the bounds, or measures the load. */
  private List<LoopStep<LoadRequest>> check(
      SwarmView view, ServiceId id, ServiceState state, Service service) {
    Autoscaling scaling = state.scaling;
    long replicas = service.spec().replicas().orElse(0L);
    if (scaling == null) {
      return state.problems.raise(
          Autoscaling.validate(service.spec()).map(SpecFault::message).orElseThrow());
    }
    if (state.request != null) {
      return time.compareTo(state.requestedAt.plus(REQUEST_TIMEOUT)) < 0
          ? List.of()
          : timeOut(state);
    }
    if (replicas == 0 || service.isStopped()) {
      state.problems.clear();
      return List.of();
    }
    List<LoopStep<LoadRequest>> pauseReport = state.problems.reportPausedUpdate(service);
    if (state.executing != null
        || !service.withoutCanaries().hasNoOpenUpdate()
        || time.compareTo(state.nextCheck) < 0) {
      return pauseReport;
    }
    if (scaling.clamp(replicas) != replicas) {
      state.nextCheck = time.plus(interval);
      return execute(state, ScalingPlan.intoBounds(view, limits, id, scaling));
    }
    if (time.compareTo(state.cooldownEnd) < 0) {
      return List.of();
    }
    state.nextCheck = time.plus(interval);
    state.requestedAt = time;
    state.request =
        ScalingPlan.loadRequest(view, id, scaling, ++requestCount, state.measurementCount++);
    return List.of(new LoopStep.Request<>(state.request));
  }

  private static List<LoopStep<LoadRequest>> timeOut(ServiceState state) {
    List<LoopStep<LoadRequest>> steps = new ArrayList<>(cancel(state));
    steps.addAll(
        state.problems.raise(
            "its load was not measured within " + REQUEST_TIMEOUT.toSeconds() + " s"));
    return steps;
  }

  private static List<LoopStep<LoadRequest>> cancel(ServiceState state) {
    LoadRequest request = state.request;
    state.request = null;
    return request == null ? List.of() : List.of(new LoopStep.Cancel<>(request));
  }

  @Override
  public List<LoopStep<LoadRequest>> onResponse(SwarmView view, LoadRequest request, Load load) {
    ServiceState state = takePending(request);
    return state == null ? List.of() : execute(state, ScalingPlan.of(view, limits, request, load));
  }

  @Override
  public List<LoopStep<LoadRequest>> onFailure(SwarmView view, LoadRequest request, String reason) {
    ServiceState state = takePending(request);
    return state == null ? List.of() : state.problems.raise(reason);
  }

  /** Clears the pending request and returns its service's state; null if the request is stale. */
  private @Nullable ServiceState takePending(LoadRequest request) {
    ServiceState state = states.get(request.id());
    if (state == null || !request.equals(state.request)) {
      return null;
    }
    state.request = null;
    return state;
  }

  private static List<LoopStep<LoadRequest>> execute(ServiceState state, ScalingPlan plan) {
    LoopStep<LoadRequest> change = plan.change();
    if (change == null) {
      return reportLimit(state, plan);
    }
    state.executing = plan;
    return List.of(change);
  }

  @Override
  public List<LoopStep<LoadRequest>> onExecuted(
      SwarmView view, LoopStep.ServiceChange<LoadRequest> change, CommandResult result) {
    ServiceState state = states.get(change.id());
    ScalingPlan plan = state == null ? null : state.executing;
    if (state == null || plan == null) {
      return List.of();
    }
    state.executing = null;
    state.scaled = result instanceof CommandResult.Done;
    return ProblemTracker.refusalOf(result)
        .map(state.problems::<LoadRequest>raise)
        .orElseGet(() -> reportLimit(state, plan));
  }

  private static List<LoopStep<LoadRequest>> reportLimit(ServiceState state, ScalingPlan plan) {
    Exceeded exceeded = plan.exceededLimit();
    if (exceeded == null) {
      state.problems.clear();
      return List.of();
    }
    return state.problems.raise(
        "it needs more replicas than the setting " + exceeded.limit().setting() + " allows");
  }

  @Override
  public boolean isIdle() {
    return states.isEmpty();
  }

  @Override
  public List<AutomationProblem> problems() {
    return states.values().stream().flatMap(state -> state.problems.current().stream()).toList();
  }
}
