package io.skep.whatif;

import io.skep.automation.CronPlanner;
import io.skep.entity.service.Automatic;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.EntityKind;
import io.skep.model.IdSource;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.orchestrator.ConstraintEnforcer;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.orchestrator.InstantImageTransfers;
import io.skep.orchestrator.ServicePlanner;
import io.skep.orchestrator.TaskReaper;
import io.skep.scheduler.Scheduler;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Simulates a recorded period of the swarm's history again, for a what-if analysis. External events
 * (from users, nodes and automation such as the autoscaler) come from the recording; the managers'
 * real planners and scheduler decide everything else anew. It runs on one thread with a virtual
 * clock, so it is deterministic. A "view" is a snapshot of the swarm's state.
 */
final class Replay {
  /** How long the managers take to react to an event. */
  private static final Duration REACTION_DELAY = Duration.ofMillis(2);

  private final Timeline timeline;
  private final DryRunSwarm swarm;
  private final ReplayedAgents agents;
  private final Scheduler scheduler;
  private final ReplayedPlanner<ServiceId> servicePlanner;
  private final ReplayedPlanner<ServiceId> imagePlanner; // ends each update's wait for its image
  private final ReplayedPlanner<ServiceId> reaper;
  private final ReplayedPlanner<NodeId> nodes; // enforces placement constraints
  private final ReplayedPlanner<ServiceId> schedules; // for cron jobs whose spec was changed
  private final ReplayedAutomation automation;
  private final ReplayedVolumes volumes;
  private final RunStatistics statistics;
  private final PassProgress progress; // of this replay; also aborts it after too many events

  /** New tasks that the scheduler sees only later, to reproduce the recorded scheduling delay. */
  private final Set<TaskId> hiddenFromScheduler = new HashSet<>();

  private final Set<Instant> schedulerWakeTimes = new HashSet<>();
  private boolean isPlanningQueued;
  private boolean isRoundQueued;

  private Replay(
      RecordedPeriod recorded,
      RecordedLifecycles lifecycles,
      Set<ServiceId> changedServices,
      RunStatistics statistics,
      PassProgress progress) {
    SwarmView view = recorded.view();
    IdSource ids = new IdSource(new SplittableRandom(view.index()));
    this.statistics = statistics;
    this.progress = progress;
    this.timeline = new Timeline(recorded.start());
    this.swarm = new DryRunSwarm(view, this::onEvent);
    this.agents = new ReplayedAgents(swarm, timeline, lifecycles);
    this.volumes = new ReplayedVolumes(swarm);
    this.scheduler = Scheduler.of(view);
    ServicePlanner planner = new ServicePlanner(() -> new TaskId(ids.next()), progress.limits());
    this.servicePlanner = new ReplayedPlanner<>(planner, swarm, timeline, agents, this::planSoon);
    this.imagePlanner =
        new ReplayedPlanner<>(new InstantImageTransfers(), swarm, timeline, agents, this::planSoon);
    this.reaper =
        new ReplayedPlanner<>(
            new TaskReaper(progress.limits()), swarm, timeline, agents, this::planSoon);
    this.nodes =
        new ReplayedPlanner<>(new ConstraintEnforcer(), swarm, timeline, agents, this::planSoon);
    ChangedSchedules cron =
        new ChangedSchedules(new CronPlanner(progress.limits()), changedServices);
    this.schedules = new ReplayedPlanner<>(cron, swarm, timeline, agents, this::planSoon);
    this.automation = new ReplayedAutomation(swarm, timeline, progress.limits());
  }

  /**
   * Replays a period with these external events, in order, and returns its statistics.
   *
   * @param changedServices the services whose spec differs from the recording
   * @param names receives the names of all services and nodes that appear
   */
  static RunStatistics run(
      RecordedPeriod recorded,
      List<ReplayInput> inputs,
      Set<ServiceId> changedServices,
      RecordedLifecycles lifecycles,
      ReportNames names,
      PassProgress progress) {
    RunStatistics statistics = new RunStatistics(recorded.view(), recorded.start(), names);
    new Replay(recorded, lifecycles, changedServices, statistics, progress)
        .run(inputs, recorded.end());
    statistics.end(recorded.end());
    return statistics;
  }

  private void run(List<ReplayInput> inputs, Instant end) {
    agents.begin();
    scheduleInputs(inputs, end);
    planSoon();
    scheduleSoon();
    while (timeline.runNext(end)) {
      progress.reached(timeline.instant());
    }
  }

  /**
   * Schedules the external events. They keep their log order even where their times disagree with
   * it, because the times come from the clocks of several managers.
   */
  private void scheduleInputs(List<ReplayInput> inputs, Instant end) {
    Instant last = timeline.instant();
    for (ReplayInput input : inputs) {
      Instant at = input.event().recorded().meta().time();
      last = at.isAfter(last) ? at : last;
      timeline.at(last.isBefore(end) ? last : end, () -> applyInput(input));
    }
  }

  private void applyInput(ReplayInput input) {
    LoggedEvent event = input.event();
    Automatic.Kind kind = input.automationKind();
    if (kind == null) {
      swarm.append(event.persistenceId(), event.recorded().event(), event.recorded().meta());
    } else {
      automation.repeat(event, kind);
    }
  }

  private void onEvent(SwarmView before, SwarmView after, LoggedEvent event) {
    progress.countEvent(timeline.instant());
    statistics.onEvent(before, after, event);
    agents.onEvent(after, event);
    servicePlanner.onEvent(before, after, event);
    imagePlanner.onEvent(before, after, event);
    reaper.onEvent(before, after, event);
    nodes.onEvent(before, after, event);
    schedules.onEvent(before, after, event);
    volumes.onEvent(before, after, event);
    if (event.recorded().event() instanceof TaskCreated) {
      TaskId id = new TaskId(event.id());
      hiddenFromScheduler.add(id);
      timeline.at(agents.schedulingTime(id), () -> revealToScheduler(id));
    } else if (event.kind() != EntityKind.TASK
        || !hiddenFromScheduler.contains(new TaskId(event.id()))) {
      scheduler.applyEvents(after, List.of(event));
      scheduleSoon();
    }
    planSoon();
  }

  private void revealToScheduler(TaskId id) {
    hiddenFromScheduler.remove(id);
    scheduler.refresh(swarm.view(), id);
    scheduleSoon();
  }

  private void planSoon() {
    if (!isPlanningQueued) {
      isPlanningQueued = true;
      timeline.after(REACTION_DELAY, this::plan);
    }
  }

  private void plan() {
    isPlanningQueued = false;
    nodes.run();
    servicePlanner.run();
    imagePlanner.run();
    reaper.run();
    schedules.run();
    automation.startLateRuns(); // cron runs that had to wait for the previous run
    volumes.updateAttachments(timeline.instant());
  }

  /** Starts a scheduling round after everything else that happens at the current time. */
  private void scheduleSoon() {
    if (!isRoundQueued && scheduler.hasWork()) {
      isRoundQueued = true;
      timeline.at(timeline.instant(), this::runSchedulingRound);
    }
  }

  private void runSchedulingRound() {
    isRoundQueued = false;
    swarm.execute(scheduler.place(timeline.instant()), timeline.instant());
    scheduler
        .nextDeadline()
        .filter(schedulerWakeTimes::add)
        .ifPresent(at -> timeline.at(at, this::runSchedulingRound));
  }
}
