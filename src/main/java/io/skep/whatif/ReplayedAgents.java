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
import io.skep.orchestrator.DryRunSwarm;
import io.skep.orchestrator.PlannedCommand;
import io.skep.state.LoggedEvent;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.whatif.TaskLifecycle.Span;
import io.skep.whatif.TaskPhases.PhaseEntry;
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
 * Simulates the nodes in a what-if replay, which reruns the recorded history with changes, on a
 * virtual clock. Each replayed task imitates a recorded task of its slot (service replica): its
 * node reports the same phases (preparing, starting, running, stopping) and the same end.
 */
final class ReplayedAgents {
  /**
   * A task that enters a phase within this time of the recorded task also leaves it at the recorded
   * time, so that small differences do not add up.
   */
  private static final Duration SYNC_TOLERANCE = Duration.ofSeconds(2);

  private static final PortStatus NO_PORTS = new PortStatus(null);

  private static final class ReplayedTask {
    final TaskLifecycle lifecycle;
    final Map<Phase, Integer> phaseCounts = new EnumMap<>(Phase.class);
    @Nullable PhaseEntry currentPhase;

    ReplayedTask(TaskLifecycle lifecycle) {
      this.lifecycle = lifecycle;
    }
  }

  private final TaskPhases phases = new TaskPhases(this::onPhaseChange);
  private final Map<TaskId, ReplayedTask> tasks = new HashMap<>();
  private final Map<Slot, Integer> nextPositions = new HashMap<>(); // see recordedPosition
  private final DryRunSwarm swarm; // the simulated managers
  private final Timeline timeline; // the virtual clock, with its scheduled actions
  private final RecordedLifecycles lifecycles;

  ReplayedAgents(DryRunSwarm swarm, Timeline timeline, RecordedLifecycles lifecycles) {
    this.swarm = swarm;
    this.timeline = timeline;
    this.lifecycles = lifecycles;
  }

  void begin() {
    phases.begin(swarm.view(), timeline.instant());
  }

  void onEvent(SwarmView after, LoggedEvent event) {
    if (event.recorded().event() instanceof TaskCreated task) {
      Slot slot = Slot.of(task);
      tasks.put(new TaskId(event.id()), new ReplayedTask(lifecycleFor(task)));
      nextPositions.put(slot, recordedPosition(task) + 1);
    }
    phases.onEvent(after, event);
  }

  /** When to run a command: at its recorded time if soon (to keep the order), else immediately. */
  Instant executionTime(PlannedCommand command) {
    return command instanceof PlannedCommand.ToTask to
        ? switch (to.command()) {
          case TaskCommand.CreateTask create ->
              recordedTimeOrNow(lifecycleFor(create.task()).createdAt());
          case TaskCommand.SetDesiredState desire ->
              recordedTimeOrNow(lifecycle(to.id()).becameDesiredAt(desire.desired()));
          default -> timeline.instant();
        }
        : timeline.instant();
  }

  /** Returns when the scheduler learns of a new task: at the recorded time if that is soon. */
  Instant schedulingTime(TaskId id) {
    return recordedTimeOrNow(lifecycle(id).scheduledAt());
  }

  private Instant recordedTimeOrNow(@Nullable Instant recorded) {
    Instant now = timeline.instant();
    return recorded != null && recorded.isAfter(now) && recorded.isBefore(now.plus(SYNC_TOLERANCE))
        ? recorded
        : now;
  }

  private TaskLifecycle lifecycleFor(TaskCreated task) {
    Slot slot = Slot.of(task);
    return lifecycles
        .nthCreated(slot, recordedPosition(task))
        .orElseGet(() -> lifecycles.forUnrecordedTask(slot));
  }

  /**
   * Returns the position, among its slot's recorded tasks, of the one that a new task imitates: the
   * next one, or a later one of the same revision that was created at about the same time.
   */
  private int recordedPosition(TaskCreated task) {
    Slot slot = Slot.of(task);
    int next = nextPositions.getOrDefault(slot, 0);
    for (int position = next; ; position++) {
      TaskLifecycle lifecycle = lifecycles.nthCreated(slot, position).orElse(null);
      Instant at = lifecycle == null ? null : lifecycle.createdAt();
      if (lifecycle == null || at == null || !isInSync(at, timeline.instant())) {
        return next;
      }
      if (lifecycle.revision() == task.revision()) {
        return position;
      }
    }
  }

  private static boolean isInSync(Instant recorded, Instant replayed) {
    return Duration.between(recorded, replayed).abs().compareTo(SYNC_TOLERANCE) <= 0;
  }

  private TaskLifecycle lifecycle(TaskId id) {
    return tasks.computeIfAbsent(id, key -> new ReplayedTask(lifecycles.ofInitialTask(id)))
        .lifecycle;
  }

  private void onPhaseChange(TaskId id, @Nullable PhaseEntry left, @Nullable PhaseEntry entered) {
    ReplayedTask task =
        tasks.computeIfAbsent(id, key -> new ReplayedTask(lifecycles.ofInitialTask(id)));
    task.currentPhase = entered;
    if (entered == null) {
      return;
    }
    int occurrence = task.phaseCounts.merge(entered.phase(), 1, Integer::sum) - 1;
    // the recorded task's stay in this phase
    Span recorded = task.lifecycle.span(entered.phase(), occurrence).orElse(null);
    Span span = entered.phase() == Phase.RUNNING ? ensureJobEnds(id, entered, recorded) : recorded;
    TaskStatus end = span == null ? null : span.endStatus();
    phaseEnd(id, entered, span)
        .ifPresent(
            at ->
                timeline.at(
                    at,
                    () -> {
                      if (entered.equals(task.currentPhase)) {
                        report(id, entered.phase(), end);
                      }
                    }));
  }

  /**
   * Makes a job's task end even if the recorded task was stopped first, because it would otherwise
   * block its schedule forever. It ends like the job's median task, but later than that stop.
   */
  private @Nullable Span ensureJobEnds(TaskId id, PhaseEntry entered, @Nullable Span recorded) {
    if (recorded != null && recorded.endedByReport()) {
      return recorded;
    }
    Duration minDuration =
        recorded == null ? Duration.ZERO : recorded.length().plus(SYNC_TOLERANCE.multipliedBy(2));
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
        .flatMap(lifecycles::typicalEnd)
        .map(
            typical ->
                new Span(
                    entered.enteredAt(),
                    entered
                        .enteredAt()
                        .plus(Collections.max(List.of(minDuration, typical.length()))),
                    true,
                    typical.endStatus()))
        .orElse(recorded);
  }

  /** When the phase ends: as recorded, else after the median time; empty if the task runs on. */
  private Optional<Instant> phaseEnd(TaskId id, PhaseEntry entered, @Nullable Span span) {
    boolean inSync = span != null && isInSync(span.from(), entered.enteredAt());
    if (span != null && span.endedByReport()) {
      return Optional.of(inSync ? span.until() : entered.enteredAt().plus(span.length()));
    }
    Versioned<Task> task = swarm.view().tasks().get(id);
    if (task == null || entered.phase() == Phase.RUNNING) {
      return Optional.empty();
    }
    Duration median = lifecycles.medianDuration(task.value().serviceId(), entered.phase());
    Instant due = entered.enteredAt().plus(median);
    return Optional.of(span != null && inSync && due.isBefore(span.until()) ? span.until() : due);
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
            timeline.instant(),
            state,
            end == null ? state.toString() : end.message(),
            end == null ? null : end.err(),
            end == null ? null : end.containerStatus(),
            NO_PORTS);
    swarm.send(
        id,
        new ReportTaskStatus(node, status),
        new Meta(timeline.instant(), Principal.node(node), Cause.event(task.desiredIndex())));
  }
}
