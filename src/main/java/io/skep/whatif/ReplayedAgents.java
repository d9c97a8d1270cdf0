package io.skep.whatif;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskCommand.ReportTaskStatus;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.TaskId;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.TrialSwarm;
import io.skep.state.LoggedEvent;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.whatif.TaskLife.Span;
import io.skep.whatif.TaskPhases.Entered;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the nodes in a what-if replay. Each replayed task imitates a recorded task of its slot:
 * its node reports the same phases (preparing, starting, running, stopping) and the same end.
 */
final class ReplayedAgents {
  /**
   * A task that enters a phase within this time of the recorded task also leaves it at the recorded
   * time, so that small differences do not add up.
   */
  private static final Duration IN_STEP = Duration.ofSeconds(2);

  private static final PortStatus NO_PORTS = new PortStatus(null);

  /** A replayed task, with the lifecycle of the recorded task that it imitates. */
  private static final class Follower {
    final TaskLife life;
    final Map<Phase, Integer> times = new EnumMap<>(Phase.class);
    @Nullable Entered present;

    Follower(TaskLife life) {
      this.life = life;
    }
  }

  private final TaskPhases phases = new TaskPhases(this::changed);
  private final Map<TaskId, Follower> followers = new HashMap<>();
  private final Map<Slot, Integer> created = new HashMap<>();
  private final TrialSwarm swarm;
  private final Timeline time;
  private final RecordedLives lives;

  ReplayedAgents(TrialSwarm swarm, Timeline time, RecordedLives lives) {
    this.swarm = swarm;
    this.time = time;
    this.lives = lives;
  }

  void begin() {
    phases.begin(swarm.view(), time.instant());
  }

  void follow(SwarmView after, LoggedEvent event) {
    if (event.recorded().event() instanceof TaskCreated task) {
      Slot slot = Slot.of(task);
      followers.put(new TaskId(event.id()), new Follower(next(task)));
      created.put(slot, number(task) + 1);
    }
    phases.follow(after, event);
  }

  /**
   * Returns when to execute a command: at its recorded time if that is soon, so that the recorded
   * order is kept, and otherwise immediately.
   */
  Instant due(PlannedCommand command) {
    return command instanceof PlannedCommand.ToTask to
        ? switch (to.command()) {
          case TaskCommand.CreateTask create -> soon(next(create.task()).created());
          case TaskCommand.DesireTaskState desire -> soon(life(to.id()).desired(desire.desired()));
          default -> time.instant();
        }
        : time.instant();
  }

  /** Returns when the scheduler learns of a new task: at the recorded time if that is soon. */
  Instant scheduled(TaskId id) {
    return soon(life(id).scheduled());
  }

  private Instant soon(@Nullable Instant recorded) {
    Instant now = time.instant();
    return recorded != null && recorded.isAfter(now) && recorded.isBefore(now.plus(IN_STEP))
        ? recorded
        : now;
  }

  private TaskLife next(TaskCreated task) {
    Slot slot = Slot.of(task);
    return lives.created(slot, number(task)).orElseGet(() -> lives.expected(slot));
  }

  /**
   * Returns the position, among its slot's recorded tasks, of the one that a new task imitates: the
   * next one, or a later one of the same revision that was created at about the same time.
   */
  private int number(TaskCreated task) {
    Slot slot = Slot.of(task);
    int next = created.getOrDefault(slot, 0);
    for (int number = next; ; number++) {
      TaskLife life = lives.created(slot, number).orElse(null);
      Instant at = life == null ? null : life.created();
      if (life == null || at == null || !isInStep(at, time.instant())) {
        return next;
      }
      if (life.revision() == task.revision()) {
        return number;
      }
    }
  }

  private static boolean isInStep(Instant recorded, Instant replayed) {
    return Duration.between(recorded, replayed).abs().compareTo(IN_STEP) <= 0;
  }

  private TaskLife life(TaskId id) {
    return followers.computeIfAbsent(id, first -> new Follower(lives.of(id))).life;
  }

  private void changed(TaskId id, @Nullable Entered left, @Nullable Entered entered) {
    Follower task = followers.computeIfAbsent(id, first -> new Follower(lives.of(id)));
    task.present = entered;
    if (entered == null) {
      return;
    }
    int before = task.times.merge(entered.phase(), 1, Integer::sum) - 1;
    Span recorded = task.life.span(entered.phase(), before).orElse(null);
    Span span = entered.phase() == Phase.RUNNING ? withEnd(id, entered, recorded) : recorded;
    TaskStatus end = span == null ? null : span.end();
    due(id, entered, span)
        .ifPresent(
            at ->
                time.at(
                    at,
                    () -> {
                      if (entered.equals(task.present)) {
                        report(id, entered.phase(), end);
                      }
                    }));
  }

  /**
   * Makes a job's task end even if the recorded task was stopped first, because it would otherwise
   * block its schedule forever. It ends like the job's median task, but later than that stop.
   */
  private @Nullable Span withEnd(TaskId id, Entered entered, @Nullable Span recorded) {
    if (recorded != null && recorded.whole()) {
      return recorded;
    }
    Duration least =
        recorded == null ? Duration.ZERO : recorded.length().plus(IN_STEP.multipliedBy(2));
    return swarm
        .view()
        .task(id)
        .map(task -> task.value().serviceId())
        .filter(
            service ->
                swarm
                    .view()
                    .service(service)
                    .filter(job -> job.value().spec().runsToCompletion())
                    .isPresent())
        .flatMap(lives::typicalEnd)
        .map(
            end ->
                new Span(
                    entered.at(),
                    entered.at().plus(Collections.max(List.of(least, end.length()))),
                    true,
                    end.end()))
        .orElse(recorded);
  }

  /** Returns when the phase ends; empty if the task keeps running. */
  private Optional<Instant> due(TaskId id, Entered entered, @Nullable Span span) {
    boolean inStep = span != null && isInStep(span.from(), entered.at());
    if (span != null && span.whole()) {
      return Optional.of(inStep ? span.until() : entered.at().plus(span.length()));
    }
    Versioned<Task> task = swarm.view().tasks().get(id);
    if (task == null || entered.phase() == Phase.RUNNING) {
      return Optional.empty();
    }
    Duration usual = lives.usual(task.value().serviceId(), entered.phase());
    Instant due = entered.at().plus(usual);
    return Optional.of(span != null && inStep && due.isBefore(span.until()) ? span.until() : due);
  }

  private void report(TaskId id, Phase phase, @Nullable TaskStatus end) {
    Versioned<Task> task = swarm.view().tasks().get(id);
    NodeId node = task == null ? null : task.value().nodeId();
    if (task == null || node == null) {
      return;
    }
    TaskState state = end == null || end.state() == null ? phase.next() : end.state();
    TaskStatus status =
        new TaskStatus(
            time.instant(),
            state,
            end == null ? state.toString() : end.message(),
            end == null ? null : end.err(),
            end == null ? null : end.containerStatus(),
            NO_PORTS);
    swarm.tell(
        id,
        new ReportTaskStatus(node, status),
        new Meta(time.instant(), Principal.node(node), Cause.event(task.desiredIndex())));
  }
}
