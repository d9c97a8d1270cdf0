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
import io.skep.orchestrator.InstantImages;
import io.skep.orchestrator.ServicePlanner;
import io.skep.orchestrator.TaskReaper;
import io.skep.orchestrator.TrialSwarm;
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
 * Simulates a recorded period again for a what-if analysis. External events (from users, nodes and
 * automation) come from the recording; the managers' real planners and scheduler decide everything
 * else anew. It runs on one thread with a virtual clock, so it is deterministic.
 */
final class Replay {
  /** How long the managers take to react to an event. */
  private static final Duration REACTION = Duration.ofMillis(2);

  private final Timeline time;
  private final TrialSwarm swarm;
  private final ReplayedAgents agents;
  private final Scheduler scheduler;
  private final Planning<ServiceId> services;
  private final Planning<ServiceId> images;
  private final Planning<ServiceId> reaper;
  private final Planning<NodeId> nodes;
  private final Planning<ServiceId> schedules;
  private final ReplayedAutomation automation;
  private final ReplayedVolumes volumes;
  private final Course course;
  private final Pace pace;

  /** New tasks that the scheduler does not know yet. */
  private final Set<TaskId> unseen = new HashSet<>();

  private final Set<Instant> alarms = new HashSet<>();
  private boolean waking;
  private boolean scheduling;

  private Replay(
      RecordedTime recorded,
      RecordedLives lives,
      Set<ServiceId> changed,
      Course course,
      Pace pace) {
    SwarmView view = recorded.view();
    IdSource ids = new IdSource(new SplittableRandom(view.index()));
    this.course = course;
    this.pace = pace;
    this.time = new Timeline(recorded.start());
    this.swarm = new TrialSwarm(view, this::follow);
    this.agents = new ReplayedAgents(swarm, time, lives);
    this.volumes = new ReplayedVolumes(swarm);
    this.scheduler = Scheduler.of(view);
    ServicePlanner planner = new ServicePlanner(() -> new TaskId(ids.next()), pace.limits());
    this.services = new Planning<>(planner, swarm, time, agents, this::wake);
    this.images = new Planning<>(new InstantImages(), swarm, time, agents, this::wake);
    this.reaper = new Planning<>(new TaskReaper(pace.limits()), swarm, time, agents, this::wake);
    this.nodes = new Planning<>(new ConstraintEnforcer(), swarm, time, agents, this::wake);
    ChangedSchedules cron = new ChangedSchedules(new CronPlanner(pace.limits()), changed);
    this.schedules = new Planning<>(cron, swarm, time, agents, this::wake);
    this.automation = new ReplayedAutomation(swarm, time, pace.limits());
  }

  /**
   * Replays a period and returns its statistics.
   *
   * @param outside the external events, in order
   * @param changed the services whose spec differs from the recording
   * @param names receives the names of all services and nodes that appear
   */
  static Course run(
      RecordedTime recorded,
      List<Input> outside,
      Set<ServiceId> changed,
      RecordedLives lives,
      Names names,
      Pace pace) {
    Course course = new Course(recorded.view(), recorded.start(), names);
    new Replay(recorded, lives, changed, course, pace).run(outside, recorded.end());
    course.end(recorded.end());
    return course;
  }

  private void run(List<Input> outside, Instant end) {
    agents.begin();
    schedule(outside, end);
    wake();
    scheduleSoon();
    while (time.runNext(end)) {
      pace.reached(time.instant());
    }
  }

  /**
   * Schedules the external events. They keep their log order even where their times disagree with
   * it, because the times come from the clocks of several managers.
   */
  private void schedule(List<Input> outside, Instant end) {
    Instant last = time.instant();
    for (Input input : outside) {
      Instant at = input.event().recorded().meta().time();
      last = at.isAfter(last) ? at : last;
      time.at(last.isBefore(end) ? last : end, () -> take(input));
    }
  }

  private void take(Input input) {
    LoggedEvent event = input.event();
    Automatic.Kind kind = input.automation();
    if (kind == null) {
      swarm.append(event.persistenceId(), event.recorded().event(), event.recorded().meta());
    } else {
      automation.repeat(event, kind);
    }
  }

  private void follow(SwarmView before, SwarmView after, LoggedEvent event) {
    pace.event(time.instant());
    course.happened(before, after, event);
    agents.follow(after, event);
    services.follow(before, after, event);
    images.follow(before, after, event);
    reaper.follow(before, after, event);
    nodes.follow(before, after, event);
    schedules.follow(before, after, event);
    volumes.follow(before, after, event);
    if (event.recorded().event() instanceof TaskCreated) {
      TaskId id = new TaskId(event.id());
      unseen.add(id);
      time.at(agents.scheduled(id), () -> show(id));
    } else if (event.kind() != EntityKind.TASK || !unseen.contains(new TaskId(event.id()))) {
      scheduler.follow(after, List.of(event));
      scheduleSoon();
    }
    wake();
  }

  private void show(TaskId id) {
    unseen.remove(id);
    scheduler.refresh(swarm.view(), id);
    scheduleSoon();
  }

  private void wake() {
    if (!waking) {
      waking = true;
      time.after(REACTION, this::plan);
    }
  }

  private void plan() {
    waking = false;
    nodes.run();
    services.run();
    images.run();
    reaper.run();
    schedules.run();
    automation.catchUp();
    volumes.catchUp(time.instant());
  }

  /** Starts a scheduling round after everything else that happens at the current time. */
  private void scheduleSoon() {
    if (!scheduling && scheduler.hasWork()) {
      scheduling = true;
      time.at(time.instant(), this::schedule);
    }
  }

  private void schedule() {
    scheduling = false;
    swarm.carryOut(scheduler.place(time.instant()), time.instant());
    scheduler.wakeAt().filter(alarms::add).ifPresent(at -> time.at(at, this::schedule));
  }
}
