package io.skep.orchestrator;

import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.LeftData;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limit;
import io.skep.model.limit.ServiceLimits;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.scheduler.Scheduler;
import io.skep.state.CanaryProgress;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Predicts the effect of a change to a service. Runs the real planner, scheduler and state machines
 * on a copy of the swarm's state, with simulated agents that react immediately and tasks that never
 * fail. Canaries are promoted and never rolled back. Nothing is persisted.
 */
public final class Forecast {
  /** The forecast ends as incomplete after this many rounds, plus some for each task. */
  private static final int MOST_ROUNDS = 20_000;

  private static final int ROUNDS_PER_TASK = 10;
  private static final Duration LONGEST = Duration.ofDays(30);
  private static final PortStatus NO_PORTS = new PortStatus(null);

  private final ServiceId id;
  private final StepPlanner planner;
  private final Instant start;
  private final List<Move> moves = new ArrayList<>();
  private final TrialSwarm swarm;
  private final Effort effort;
  private final Scheduler scheduler;

  /** The tasks that have changed since the simulated agents last handled them. */
  private final Set<TaskId> touched;

  /** Whether a task's start is recorded when it runs, rather than when it is assigned a node. */
  private boolean startsWhenRunning;

  /** The local volumes left behind by tasks that are assigned but not yet running. */
  private final Map<TaskId, List<LeftData>> leaving = new HashMap<>();

  private Instant now;

  private Forecast(
      SwarmView view, ServiceId id, StepPlanner planner, Instant start, Effort effort) {
    this.effort = effort;
    this.swarm = new TrialSwarm(view, this::follow);
    this.scheduler = Scheduler.of(view);
    this.touched = new TreeSet<>(view.tasksOf(id));
    this.id = id;
    this.planner = planner;
    this.start = start;
    this.now = start;
  }

  /**
   * An action on a task.
   *
   * @param after the time since the change
   * @param leftBehind the local volumes that a new task starts without
   * @param canary whether the task is a canary at that time
   */
  public record Move(
      Kind kind,
      TaskId task,
      long slot,
      @Nullable NodeId node,
      Duration after,
      List<LeftData> leftBehind,
      boolean canary) {
    /** Returns the nodes on which these actions start tasks. */
    public static List<NodeId> startsOn(List<Move> moves) {
      return moves.stream()
          .filter(move -> move.kind() == Kind.START)
          .flatMap(move -> Stream.ofNullable(move.node()))
          .distinct()
          .toList();
    }

    public enum Kind {
      /** A task is created and assigned. */
      START,
      /** A task is told to stop. */
      STOP
    }
  }

  /**
   * The result of a forecast.
   *
   * @param end the swarm's state after all actions
   * @param moves the actions, in order of time
   * @param length the time from the change to the end
   * @param whole whether the service converged within the limits of a forecast
   */
  public record Outcome(SwarmView end, List<Move> moves, Duration length, boolean whole) {
    public Outcome {
      moves = List.copyOf(moves);
    }
  }

  /** Predicts the effect of these service events. {@code ids} generates the IDs of new tasks. */
  public static Outcome of(
      SwarmView view,
      ServiceId id,
      List<ServiceEvent> change,
      Meta meta,
      Supplier<TaskId> ids,
      Effort effort) {
    return of(view, id, change, meta, new StepPlanner(id, ids, effort.limits()), effort);
  }

  static Outcome of(
      SwarmView view,
      ServiceId id,
      List<ServiceEvent> change,
      Meta meta,
      StepPlanner planner,
      Effort effort) {
    Forecast forecast = new Forecast(view, id, planner, meta.time(), effort);
    change.forEach(
        event -> forecast.swarm.append(EntityKind.SERVICE.persistenceId(id.value()), event, meta));
    return forecast.outcome(!change.isEmpty());
  }

  /** Predicts the rest of a change that is already in the view. */
  public static Outcome ofRollout(
      SwarmView view, ServiceId id, Instant now, Supplier<TaskId> ids, Effort effort) {
    return new Forecast(view, id, new StepPlanner(id, ids, effort.limits()), now, effort)
        .outcome(true);
  }

  /**
   * Predicts the effect on a service of a drain that is already in the view. A replacement is
   * assigned ahead of its turn, so its start is listed when it runs.
   */
  static Outcome ofDrain(
      SwarmView view, ServiceId id, Instant now, Supplier<TaskId> ids, Effort effort) {
    Forecast forecast =
        new Forecast(view, id, new StepPlanner(id, ids, effort.limits()), now, effort);
    forecast.startsWhenRunning = true;
    return forecast.outcome(false);
  }

  private Outcome outcome(boolean promotes) {
    boolean whole = run(promotes);
    return new Outcome(swarm.view(), moves, Duration.between(start, now), whole);
  }

  /** Runs until nothing is left to do; returns false if that takes too long. */
  private boolean run(boolean promotes) {
    long asked = ServiceLimits.tasks(swarm.view().service(id).orElseThrow().value().spec());
    long tasks = Math.min(asked, effort.limits().most(Limit.TASKS)) + touched.size();
    long most = MOST_ROUNDS + ROUNDS_PER_TASK * tasks;
    for (long round = 0; round < most && effort.goesOn().getAsBoolean(); round++) {
      long before = swarm.view().index();
      new InstantImages().plan(swarm.view(), id, now).orders().forEach(this::carryOut);
      Plan plan = planner.plan(swarm.view(), now);
      plan.orders().stream().filter(PlannedCommand::creates).forEach(this::carryOut);
      plan.orders().stream()
          .filter(plannedCommand -> !plannedCommand.creates())
          .forEach(this::carryOut);

      swarm.carryOut(scheduler.place(now), now);
      runTasks();
      if (promotes && swarm.view().index() == before) {
        // Acts as the user who promotes the canaries. A drain forecast does not.
        promoteByHand();
      }
      if (swarm.view().index() == before) {
        Instant wake =
            Stream.concat(Stream.ofNullable(plan.wakeAt()), scheduler.wakeAt(id).stream())
                .min(Instant::compareTo)
                .orElse(null);
        if (wake == null) {
          return true;
        }
        if (wake.isAfter(start.plus(LONGEST))) {
          return false;
        }
        now = wake.isAfter(now) ? wake : now.plusMillis(1);
      }
    }
    return false;
  }

  private void promoteByHand() {
    CanaryProgress.of(swarm.view(), id)
        .filter(canaries -> canaries.isReady() && canaries.policy().promoteAfter() == null)
        .map(canaries -> new ServiceCommand.PromoteCanaries(canaries.phase().since()))
        .ifPresent(
            promote -> carryOut(new PlannedCommand.ToService(id, promote, swarm.view().index())));
  }

  private void carryOut(PlannedCommand plannedCommand) {
    if (plannedCommand instanceof PlannedCommand.ToService(_, ServiceCommand.FallBackService _, _)
        && swarm.view().service(id).orElseThrow().value().awaitsPromotion()) {
      // Skips the rollback, so that the outcome shows the canary that finds no node, and why.
      return;
    }
    swarm.carryOut(plannedCommand, ServicePlanner.NAME, now);
  }

  private void follow(SwarmView before, SwarmView after, LoggedEvent logged) {
    scheduler.follow(after, List.of(logged));
    planner.follow(after, logged);
    if (logged.kind() == EntityKind.TASK) {
      touched.add(new TaskId(logged.id()));
    }
    note(before, logged);
  }

  /** Records the action, if any, that an event stands for. A repeated stop is not recorded. */
  private void note(SwarmView before, LoggedEvent logged) {
    if (logged.kind() != EntityKind.TASK) {
      return;
    }
    TaskId task = new TaskId(logged.id());
    Task state = before.task(task).map(Versioned::value).orElse(null);
    if (state == null) {
      return;
    }
    if (logged.recorded().event() instanceof TaskEvent.TaskAssigned assigned && isOurs(state)) {
      List<LeftData> left = Objects.requireNonNullElse(assigned.leftBehind(), List.of());
      if (startsWhenRunning) {
        leaving.put(task, left);
      } else {
        move(Move.Kind.START, task, state, assigned.nodeId(), left);
      }
    } else if (logged.recorded().event()
        instanceof TaskEvent.TaskStatusChanged(TaskStatus status)) {
      if (startsWhenRunning && status.state() == TaskState.RUNNING) {
        move(Move.Kind.START, task, state, state.nodeId(), leaving.getOrDefault(task, List.of()));
      }
    } else if (logged.recorded().event() instanceof TaskEvent.TaskDesired desired
        && !desired.desired().isWanted()
        && state.isRunnable()) {
      move(Move.Kind.STOP, task, state, state.nodeId(), List.of());
    }
  }

  private boolean isOurs(Task task) {
    return task.serviceId().equals(id);
  }

  private void move(
      Move.Kind kind, TaskId task, Task state, @Nullable NodeId node, List<LeftData> left) {
    boolean canary = swarm.view().service(id).orElseThrow().value().isCanary(state.revision());
    moves.add(new Move(kind, task, state.slot(), node, Duration.between(start, now), left, canary));
  }

  /** Advances each changed task to its next state, except on nodes that are not ready. */
  private void runTasks() {
    Map<TaskId, Versioned<Task>> tasks = new TreeMap<>();
    touched.forEach(
        task ->
            swarm
                .view()
                .task(task)
                .filter(entry -> isOurs(entry.value()))
                .ifPresent(entry -> tasks.put(task, entry)));
    touched.clear();
    tasks.forEach(
        (task, entry) -> {
          NodeId node = entry.value().nodeId();
          TaskState next = next(entry.value());
          if (node != null && next != null && isUp(node)) {
            swarm.tell(
                task,
                new TaskCommand.ReportTaskStatus(node, status(next)),
                new Meta(now, Principal.node(node), Cause.event(entry.desiredIndex())));
          }
        });
  }

  private boolean isUp(NodeId node) {
    return swarm.view().node(node).filter(entry -> entry.value().isReady()).isPresent();
  }

  private static @Nullable TaskState next(Task task) {
    TaskState state = task.state();
    if (state.compareTo(TaskState.ASSIGNED) < 0 || state.isTerminal()) {
      return null;
    }
    return switch (task.desired()) {
      case READY ->
          state.isAfter(TaskState.STARTING) || state == TaskState.READY ? null : TaskState.READY;
      case RUNNING -> state == TaskState.RUNNING ? null : TaskState.RUNNING;
      case COMPLETE -> state == TaskState.RUNNING ? TaskState.COMPLETE : TaskState.RUNNING;
      default -> TaskState.SHUTDOWN;
    };
  }

  private TaskStatus status(TaskState state) {
    return new TaskStatus(now, state, "forecast", null, null, NO_PORTS);
  }
}
