package io.skep.automation;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.ChangeAutomatically;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.TaskEvent;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.Schedule;
import io.skep.orchestrator.JobRuns;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts the runs of scheduled jobs. The service records up to which time its runs have started
 * ({@code servedUntil}), so a new leader neither repeats nor skips one. Runs that become due during
 * another run or an outage are merged into one late run.
 */
public final class CronPlanner implements Planner<ServiceId> {
  /** How far back to search for a due run after a clock correction, whose time is not known. */
  private static final Duration LOOK_BACK = Plan.MAX_WAKE_DELAY.multipliedBy(2);

  private final Limits limits;

  public CronPlanner() {
    this(Limits.DEFAULT);
  }

  public CronPlanner(Limits limits) {
    this.limits = limits;
  }

  /**
   * Returns when a job's next run is due; empty if the job has no schedule or is stopped. The time
   * is in the past while that run waits for the current run to finish.
   */
  public static Optional<Instant> nextRun(Service service, Instant now) {
    return Optional.ofNullable(service.automation().servedUntil())
        .filter(_ -> !service.isStopped())
        .map(
            servedUntil ->
                Schedule.isClockCorrection(servedUntil, now) ? now.minus(LOOK_BACK) : servedUntil)
        .flatMap(
            servedUntil -> service.schedule().flatMap(schedule -> schedule.nextAfter(servedUntil)));
  }

  @Override
  public String name() {
    return "cron";
  }

  @Override
  public Plan plan(SwarmView view, ServiceId id, Instant now) {
    Versioned<Service> entry = view.services().get(id);
    Instant due = entry == null ? null : nextRun(entry.value(), now).orElse(null);
    if (entry == null || due == null || due.isAfter(now)) {
      return new Plan(List.of(), due); // No commands; plan again when the run is due.
    }
    if (JobRuns.isInProgress(view, id, now, limits)) {
      return new Plan(List.of(), now.plus(Plan.MAX_WAKE_DELAY));
    }
    Service job = entry.value();
    String reason =
        "schedule '%s' was due at %s".formatted(job.schedule().orElseThrow().text(), due);
    // desiredIndex: the event that last changed the job's spec, cited as the run's cause.
    ChangeAutomatically run =
        new ChangeAutomatically(
            Automatic.Kind.RUN, job.spec(), job.revision(), entry.desiredIndex(), reason, due);
    return new Plan(List.of(new PlannedCommand.ToService(id, run, entry.desiredIndex())), null);
  }

  @Override
  public Set<ServiceId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
    Stream<ServiceId> services =
        switch (event.recorded().event()) {
          case ServiceEvent _ -> Stream.of(new ServiceId(event.id()));
          case TaskEvent _ -> serviceOf(before, new TaskId(event.id()));
          case NodeEvent _ ->
              before.tasksOn(new NodeId(event.id())).stream()
                  .flatMap(task -> serviceOf(before, task));
          default -> Stream.empty();
        };
    return services
        .filter(id -> isScheduled(before, id) || isScheduled(after, id))
        .collect(Collectors.toSet());
  }

  private static Stream<ServiceId> serviceOf(SwarmView view, TaskId id) {
    return view.task(id).map(task -> task.value().serviceId()).stream();
  }

  @Override
  public Set<ServiceId> allKeys(SwarmView view) {
    return view.services().keySet().stream()
        .filter(id -> isScheduled(view, id))
        .collect(Collectors.toSet());
  }

  private static boolean isScheduled(SwarmView view, ServiceId id) {
    return view.service(id).filter(entry -> Schedule.isSetOn(entry.value().spec())).isPresent();
  }
}
