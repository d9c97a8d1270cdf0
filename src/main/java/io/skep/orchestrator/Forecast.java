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
 * on a copy of the swarm's state (the view), with simulated agents that react immediately and tasks
 * that never fail. Canaries (an update's trial tasks) are promoted and never rolled back. Nothing
 * is persisted.
 */
public final class Forecast {
  /** The forecast ends as incomplete after this many rounds, plus some for each task. */
  private static final int MAX_BASE_ROUNDS = 20_000;

  private static final int ROUNDS_PER_TASK = 10;
  private static final Duration MAX_SIMULATED_TIME = Duration.ofDays(30);
  private static final PortStatus NO_PORTS = new PortStatus(null);

  private final ServiceId id;
  private final StepPlanner planner;
  private final Instant start;
  private final List<Action> actions = new ArrayList<>();
  private final DryRunSwarm swarm;
  private final ForecastBudget budget;
  private final Scheduler scheduler;

  /** The tasks that have changed since the simulated agents last handled them. */
  private final Set<TaskId> changedTasks;

  /** Whether to record a task's start when it runs, rather than when it is assigned a node. */
  private boolean startsWhenRunning;

  /** For assigned tasks that do not run yet: their local volumes that stay on other nodes. */
  private final Map<TaskId, List<LeftData>> leftBehindByTask = new HashMap<>();

  private Instant now;

  private Forecast(
      SwarmView view, ServiceId id, StepPlanner planner, Instant start, ForecastBudget budget) {
    this.budget = budget;
    this.swarm = new DryRunSwarm(view, this::onEvent);
    this.scheduler = Scheduler.of(view);
    this.changedTasks = new TreeSet<>(view.tasksOf(id));
    this.id = id;
    this.planner = planner;
    this.start = start;
    this.now = start;
  }

  /**
   * An action on a task, {@code delay} after the change.
   *
   * @param volumesLeftBehind the local volumes that a new task starts without
   * @param canary whether the task is a canary at that time
   */
  public record Action(
      Kind kind,
      TaskId task,
      long slot,
      @Nullable NodeId node,
      Duration delay,
      List<LeftData> volumesLeftBehind,
      boolean canary) {
    public static List<NodeId> startNodes(List<Action> actions) {
      return actions.stream()
          .filter(action -> action.kind() == Kind.START)
          .flatMap(action -> Stream.ofNullable(action.node()))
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

  /** The actions are in time order. {@code converged} is false if a limit ended the forecast. */
  public record Outcome(
      SwarmView finalView, List<Action> actions, Duration duration, boolean converged) {
    public Outcome {
      actions = List.copyOf(actions);
    }
  }

  /** Predicts the effect of these service events. {@code ids} generates the IDs of new tasks. */
  public static Outcome of(
      SwarmView view,
      ServiceId id,
      List<ServiceEvent> change,
      Meta meta,
      Supplier<TaskId> ids,
      ForecastBudget budget) {
    return of(view, id, change, meta, new StepPlanner(id, ids, budget.limits()), budget);
  }

  static Outcome of(
      SwarmView view,
      ServiceId id,
      List<ServiceEvent> change,
      Meta meta,
      StepPlanner planner,
      ForecastBudget budget) {
    Forecast forecast = new Forecast(view, id, planner, meta.time(), budget);
    change.forEach(
        event -> forecast.swarm.append(EntityKind.SERVICE.persistenceId(id.value()), event, meta));
    return forecast.outcome(!change.isEmpty());
  }

  /** Predicts the rest of a change that is already in the view. */
  public static Outcome ofRollout(
      SwarmView view, ServiceId id, Instant now, Supplier<TaskId> ids, ForecastBudget budget) {
    return new Forecast(view, id, new StepPlanner(id, ids, budget.limits()), now, budget)
        .outcome(true);
  }

  /**
   * Predicts the effect on a service of a drain that is already in the view. A replacement task
   * gets its node long before it may start, so its start is listed when it runs.
   */
  static Outcome ofDrain(
      SwarmView view, ServiceId id, Instant now, Supplier<TaskId> ids, ForecastBudget budget) {
    Forecast forecast =
        new Forecast(view, id, new StepPlanner(id, ids, budget.limits()), now, budget);
    forecast.startsWhenRunning = true;
    return forecast.outcome(false);
  }

  private Outcome outcome(boolean promoteCanaries) {
    boolean converged = run(promoteCanaries);
    return new Outcome(swarm.view(), actions, Duration.between(start, now), converged);
  }

  /** Runs until nothing is left to do; returns false if that takes too long. */
  private boolean run(boolean promoteCanaries) {
    long requestedTasks =
        ServiceLimits.slotCount(swarm.view().service(id).orElseThrow().value().spec());
    long tasks = Math.min(requestedTasks, budget.limits().max(Limit.TASKS)) + changedTasks.size();
    long maxRounds = MAX_BASE_ROUNDS + ROUNDS_PER_TASK * tasks;
    for (long round = 0; round < maxRounds && budget.shouldContinue().getAsBoolean(); round++) {
      long before = swarm.view().index();
      new InstantImageTransfers().plan(swarm.view(), id, now).commands().forEach(this::execute);
      Plan plan = planner.plan(swarm.view(), now);
      plan.commands().stream().filter(PlannedCommand::creates).forEach(this::execute);
      plan.commands().stream()
          .filter(plannedCommand -> !plannedCommand.creates())
          .forEach(this::execute);

      swarm.execute(scheduler.place(now), now);
      simulateAgents();
      if (promoteCanaries && swarm.view().index() == before) {
        // Acts as the user who promotes the canaries. A drain forecast does not.
        simulateManualPromotion();
      }
      if (swarm.view().index() == before) {
        Instant wakeAt =
            Stream.concat(Stream.ofNullable(plan.wakeAt()), scheduler.nextDeadline(id).stream())
                .min(Instant::compareTo)
                .orElse(null);
        if (wakeAt == null) { // no events and no timers: converged
          return true;
        }
        if (wakeAt.isAfter(start.plus(MAX_SIMULATED_TIME))) {
          return false;
        }
        now = wakeAt.isAfter(now) ? wakeAt : now.plusMillis(1);
      }
    }
    return false;
  }

  private void simulateManualPromotion() {
    CanaryProgress.of(swarm.view(), id)
        .filter(canaries -> canaries.isReady() && canaries.policy().promoteAfter() == null)
        // since() is the service revision of the canaries.
        .map(canaries -> new ServiceCommand.PromoteCanaries(canaries.phase().since()))
        .ifPresent(
            promote -> execute(new PlannedCommand.ToService(id, promote, swarm.view().index())));
  }

  private void execute(PlannedCommand plannedCommand) {
    if (plannedCommand
            instanceof PlannedCommand.ToService(_, ServiceCommand.RollBackFailedUpdate _, _)
        && swarm.view().service(id).orElseThrow().value().awaitsPromotion()) {
      // Skips the rollback, so that the outcome shows the canary that finds no node, and why.
      return;
    }
    swarm.execute(plannedCommand, ServicePlanner.NAME, now);
  }

  private void onEvent(SwarmView before, SwarmView after, LoggedEvent logged) {
    scheduler.applyEvents(after, List.of(logged));
    planner.onEvent(after, logged);
    if (logged.kind() == EntityKind.TASK) {
      changedTasks.add(new TaskId(logged.id()));
    }
    recordEvent(before, logged);
  }

  /** Records the action, if any, that an event stands for. A repeated stop is not recorded. */
  private void recordEvent(SwarmView before, LoggedEvent logged) {
    if (logged.kind() != EntityKind.TASK) {
      return;
    }
    TaskId task = new TaskId(logged.id());
    Task taskBefore = before.task(task).map(Versioned::value).orElse(null);
    if (taskBefore == null) {
      return;
    }
    if (logged.recorded().event() instanceof TaskEvent.TaskAssigned assigned
        && belongsToService(taskBefore)) {
      List<LeftData> leftBehind = Objects.requireNonNullElse(assigned.leftBehind(), List.of());
      if (startsWhenRunning) {
        leftBehindByTask.put(task, leftBehind);
      } else {
        addAction(Action.Kind.START, task, taskBefore, assigned.nodeId(), leftBehind);
      }
    } else if (logged.recorded().event()
        instanceof TaskEvent.TaskStatusChanged(TaskStatus status)) {
      if (startsWhenRunning && status.state() == TaskState.RUNNING) {
        addAction(
            Action.Kind.START,
            task,
            taskBefore,
            taskBefore.nodeId(),
            leftBehindByTask.getOrDefault(task, List.of()));
      }
    } else if (logged.recorded().event() instanceof TaskEvent.TaskDesired desired
        && !desired.desired().isWanted()
        && taskBefore.isRunnable()) {
      addAction(Action.Kind.STOP, task, taskBefore, taskBefore.nodeId(), List.of());
    }
  }

  private boolean belongsToService(Task task) {
    return task.serviceId().equals(id);
  }

  private void addAction(
      Action.Kind kind,
      TaskId task,
      Task taskState,
      @Nullable NodeId node,
      List<LeftData> leftBehind) {
    boolean canary = swarm.view().service(id).orElseThrow().value().isCanary(taskState.revision());
    actions.add(
        new Action(
            kind, task, taskState.slot(), node, Duration.between(start, now), leftBehind, canary));
  }

  /** Advances each changed task to its next state, except on nodes that are not ready. */
  private void simulateAgents() {
    Map<TaskId, Versioned<Task>> tasks = new TreeMap<>();
    changedTasks.forEach(
        task ->
            swarm
                .view()
                .task(task)
                .filter(entry -> belongsToService(entry.value()))
                .ifPresent(entry -> tasks.put(task, entry)));
    changedTasks.clear();
    tasks.forEach(
        (task, entry) -> {
          NodeId node = entry.value().nodeId();
          TaskState next = nextState(entry.value());
          if (node != null && next != null && isReady(node)) {
            swarm.send(
                task,
                new TaskCommand.ReportTaskStatus(node, status(next)),
                new Meta(now, Principal.node(node), Cause.event(entry.desiredIndex())));
          }
        });
  }

  private boolean isReady(NodeId node) {
    return swarm.view().node(node).filter(entry -> entry.value().isReady()).isPresent();
  }

  private static @Nullable TaskState nextState(Task task) {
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
