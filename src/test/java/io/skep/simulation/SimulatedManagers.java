package io.skep.simulation;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.task.SchedulingRound;
import io.skep.entity.task.TaskCommand;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.TaskId;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.ConstraintEnforcer;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.ServicePlanner;
import io.skep.orchestrator.TaskReaper;
import io.skep.orchestrator.runtime.PlannedCommands;
import io.skep.scheduler.Placements;
import io.skep.scheduler.Scheduler;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Simulates the actors of a leader, one command at a time, so that anything can happen in between.
 * The leader can fail at any moment; the next one starts with only the view.
 */
final class SimulatedManagers {
  /** One planner, with the objects that need a plan and the plans in progress. */
  private final class Concern<K> {
    final Planner<K> planner;
    final Set<K> dirty = new LinkedHashSet<>();
    final Map<K, Deque<PlannedCommand>> inFlight = new LinkedHashMap<>();
    final Map<K, Instant> wakes = new HashMap<>();

    Concern(Planner<K> planner) {
      this.planner = planner;
      dirty.addAll(planner.allKeys(live.current()));
    }

    void follow(SwarmView before, SwarmView after, LoggedEvent event) {
      dirty.addAll(planner.affectedKeys(before, after, event));
    }

    void wake() {
      wakes
          .entrySet()
          .removeIf(e -> !e.getValue().isAfter(clock.instant()) && dirty.add(e.getKey()));
    }

    boolean step() {
      Optional<K> key = dirty.stream().filter(k -> !inFlight.containsKey(k)).findFirst();
      if (!inFlight.isEmpty() && (key.isEmpty() || random.nextBoolean())) {
        executeOne();
        return true;
      }
      key.ifPresent(this::plan);
      return key.isPresent();
    }

    private void plan(K key) {
      dirty.remove(key);
      wakes.remove(key);
      Plan plan = planner.plan(live.current(), key, clock.instant());
      if (plan.commands().isEmpty()) {
        if (plan.wakeAt() != null) {
          wakes.put(key, plan.wakeAt());
        }
        return;
      }
      List<PlannedCommand> creates =
          new ArrayList<>(plan.commands().stream().filter(PlannedCommand::creates).toList());
      List<PlannedCommand> rest =
          new ArrayList<>(plan.commands().stream().filter(o -> !o.creates()).toList());
      Collections.shuffle(creates, new Random(random.nextLong()));
      Collections.shuffle(rest, new Random(random.nextLong()));
      Deque<PlannedCommand> orders = new ArrayDeque<>(creates);
      orders.addAll(rest);
      inFlight.put(key, orders);
    }

    private void executeOne() {
      K key = inFlight.keySet().iterator().next();
      Deque<PlannedCommand> orders = inFlight.get(key);
      PlannedCommand plannedCommand = orders.removeFirst();
      Meta meta =
          new Meta(
              clock.instant(),
              Principal.system(planner.name()),
              Cause.event(plannedCommand.cause()));
      note(PlannedCommands.send(commands, plannedCommand, meta));
      if (orders.isEmpty()) {
        inFlight.remove(key);
        dirty.add(key);
      }
    }

    boolean isIdle() {
      return dirty.isEmpty() && inFlight.isEmpty();
    }
  }

  /**
   * This many commands in a row without an effect indicate that the plans are in an endless loop.
   */
  private static final int VAIN_LIMIT = 200;

  private final LiveView live;
  private final Commands commands;
  private final VirtualClock clock;
  private final IdSource ids;
  private final RandomGenerator random;
  private List<Concern<?>> concerns = List.of();
  private Scheduler scheduler;
  private SwarmView seen;
  private int vain;

  SimulatedManagers(
      LiveView live, Commands commands, VirtualClock clock, IdSource ids, RandomGenerator random) {
    this.live = live;
    this.commands = commands;
    this.clock = clock;
    this.ids = ids;
    this.random = random;
    this.seen = live.addListener(this::follow);
    this.scheduler = Scheduler.of(seen);
    startTerm();
  }

  /**
   * Starts a new leader. Everything that is not in the view is lost, including commands in
   * progress.
   */
  void startTerm() {
    seen = live.current();
    scheduler = Scheduler.of(seen, clock.instant());
    concerns =
        List.of(
            new Concern<>(new ServicePlanner(() -> new TaskId(ids.next()))),
            new Concern<>(new TaskReaper()),
            new Concern<>(new ConstraintEnforcer()));
  }

  private void follow(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      concerns.forEach(concern -> concern.follow(seen, view, event));
    }
    scheduler.applyEvents(view, events);
    seen = view;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  /** Executes one step; returns false if there is none. */
  boolean step() {
    concerns.forEach(Concern::wake);
    int first = random.nextInt(concerns.size() + 1);
    for (int i = 0; i <= concerns.size(); i++) {
      int turn = (first + i) % (concerns.size() + 1);
      if (turn == concerns.size() ? schedule() : concerns.get(turn).step()) {
        return true;
      }
    }
    return false;
  }

  boolean isIdle() {
    return concerns.stream().allMatch(Concern::isIdle) && !scheduler.hasWork();
  }

  Optional<Instant> nextWake() {
    return Stream.concat(
            concerns.stream().flatMap(concern -> concern.wakes.values().stream()),
            scheduler.nextDeadline().stream())
        .min(Instant::compareTo);
  }

  private boolean schedule() {
    if (!scheduler.hasWork()
        && scheduler.nextDeadline().orElse(Instant.MAX).isAfter(clock.instant())) {
      return false;
    }
    Placements found = scheduler.place(clock.instant());
    long seen = live.current().index();
    int turn = 0;
    for (Placements.Placed placed : found.placed()) {
      SchedulingRound schedulingRound = new SchedulingRound(seen, turn++);
      String words = placed.preassigned() ? "confirmed" : "assigned";
      CommandResult commandResult =
          give(
              placed.task(),
              task ->
                  placed.assignCommand(status(TaskState.ASSIGNED, words, null), schedulingRound));
      if (!(commandResult instanceof CommandResult.Done)) {
        scheduler.refresh(live.current(), placed.task());
      }
    }
    for (Placements.Waiting waiting : found.waiting()) {
      give(
          waiting.task(),
          task ->
              new TaskCommand.SetTaskStatus(
                  status(TaskState.PENDING, "pending task scheduling", waiting.error())));
    }
    return true;
  }

  private CommandResult give(TaskId task, Function<TaskId, TaskCommand> command) {
    long cause =
        live.current().task(task).map(Versioned::desiredIndex).orElse(live.current().index());
    return commands
        .task(
            task,
            command.apply(task),
            new Meta(clock.instant(), Principal.system("scheduler"), Cause.event(cause)))
        .toCompletableFuture()
        .join();
  }

  private TaskStatus status(
      TaskState state, String message, @org.jspecify.annotations.Nullable String error) {
    return new TaskStatus(clock.instant(), state, message, error, null, new PortStatus(null));
  }

  private void note(java.util.concurrent.CompletionStage<CommandResult> outcome) {
    boolean changed =
        outcome.toCompletableFuture().join() instanceof CommandResult.Done done && done.changed();
    vain = changed ? 0 : vain + 1;
    if (vain > VAIN_LIMIT) {
      throw new AssertionError(VAIN_LIMIT + " orders in a row changed nothing");
    }
  }
}
