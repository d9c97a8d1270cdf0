package io.skep.simulation;

import io.skep.command.Commands;
import io.skep.command.SwarmClock;
import io.skep.dispatcher.SteppedDispatcher;
import io.skep.entity.CommandResult;
import io.skep.entity.task.TaskCommand;
import io.skep.leader.term.Term;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Sealed;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.ConstraintEnforcer;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.ServicePlanner;
import io.skep.orchestrator.TaskReaper;
import io.skep.protocol.DispatcherMessage;
import io.skep.scheduler.Placements;
import io.skep.scheduler.Scheduler;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import io.skep.whatif.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The components of a leader, in one thread. When the leader fails, everything that is not in the
 * log is lost, including commands in progress.
 */
final class SimulatedLeader {
  private static final Duration LOOK = Duration.ofMillis(500);

  private final LiveView live;
  private final Commands commands;
  private final Timeline time;
  private final SwarmClock clock;
  private final Chance chance;
  private final List<Concern<?>> concerns = new ArrayList<>();
  private final Scheduler scheduler;
  private final SteppedDispatcher dispatcher;
  private final ViewListener listener;
  private final Supplier<Set<NodeId>> unreachable;
  private final Wire.Weather weather;
  private final Map<NodeId, Wire<DispatcherMessage>> wires = new HashMap<>();
  private final Laws laws;
  private final Deque<Runnable> placing = new ArrayDeque<>();
  private final Term term;
  private final List<Runnable> atDeath = new ArrayList<>();
  private SwarmView seen;
  private boolean alive = true;
  private boolean poked;
  private @Nullable Instant alarm;

  SimulatedLeader(
      LiveView live,
      Commands commands,
      Timeline time,
      SwarmClock clock,
      Chance chance,
      IdSource ids,
      long term,
      Laws laws,
      Wire.Weather weather,
      Supplier<Set<NodeId>> unreachable) {
    this.live = live;
    this.commands = commands;
    this.time = time;
    this.clock = clock;
    this.chance = chance;
    this.weather = weather;
    this.laws = laws;
    this.term =
        new Term(
            term,
            live,
            commands,
            commands,
            () -> live.current().index(),
            clock,
            ids,
            Sealed::base64,
            Limits.DEFAULT);
    this.unreachable = unreachable;
    this.listener = this::follow;
    this.seen = live.addListener(listener);
    this.scheduler = Scheduler.of(seen, ofView());
    add(new ServicePlanner(() -> new TaskId(ids.next())), commands);
    add(new TaskReaper(), commands);
    add(new ConstraintEnforcer(), commands);
    this.dispatcher =
        new SteppedDispatcher(seen, commands, clock, ids, term, () -> time.elapsed().toNanos());
    time.after(LOOK, this::look);
    poke();
  }

  private void follow(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      concerns.forEach(concern -> concern.follow(seen, view, event));
    }
    scheduler.applyEvents(view, events);
    dispatcher.follow(view, events);
    seen = view;
    poke();
  }

  /** Adds a planner, which sends its commands to these. */
  <K> void add(Planner<K> planner, Commands to) {
    concerns.add(new Concern<>(planner, live, to, time, clock, chance, laws));
  }

  /** Returns the commands of its term. */
  Commands commands() {
    return commands;
  }

  Term term() {
    return term;
  }

  void atDeath(Runnable action) {
    atDeath.add(action);
  }

  boolean isAlive() {
    return alive;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  /** Stops the leader at once; its remaining messages are lost. */
  void die() {
    alive = false;
    live.removeListener(listener);
    atDeath.forEach(Runnable::run);
  }

  /** Returns the connection from this node to this leader. */
  ActorRef<DispatcherMessage> wireFrom(SimulatedNode node) {
    return wires.computeIfAbsent(
        node.id(),
        id ->
            new Wire<>(
                time,
                chance,
                weather,
                message -> {
                  if (alive && node.isReachable()) {
                    dispatcher.hear(message, wireFrom(node));
                  }
                }));
  }

  private void look() {
    if (alive) {
      dispatcher.look(unreachable.get());
      time.after(LOOK, this::look);
    }
  }

  private void poke() {
    if (!poked && alive) {
      poked = true;
      time.after(chance.millis(3), this::act);
    }
  }

  private void act() {
    poked = false;
    if (!alive) {
      return;
    }
    if (step()) {
      poke();
      return;
    }
    Instant next =
        Stream.concat(
                concerns.stream().map(Concern::nextWake),
                Stream.of(
                    scheduler
                        .nextDeadline()
                        .map(at -> time.instant().plus(Duration.between(ofView(), at)))))
            .flatMap(Optional::stream)
            .min(Instant::compareTo)
            .orElse(null);
    if (next != null && (alarm == null || next.isBefore(alarm))) {
      alarm = next;
      time.at(next, this::ring);
    }
  }

  private Instant ofView() {
    return clock.instant(seen.clockOffset());
  }

  private void ring() {
    alarm = null;
    poke();
  }

  private boolean step() {
    int parts = concerns.size() + 1;
    int first = chance.below(parts);
    for (int i = 0; i < parts; i++) {
      int turn = (first + i) % parts;
      if (turn == concerns.size() ? schedule() : concerns.get(turn).step()) {
        return true;
      }
    }
    return false;
  }

  boolean isIdle() {
    return concerns.stream().allMatch(Concern::isIdle) && placing.isEmpty() && !scheduler.hasWork();
  }

  /** Begins a scheduling round, or sends one command of the present one. */
  private boolean schedule() {
    Runnable order = placing.poll();
    if (order != null) {
      order.run();
      return true;
    }
    if (!scheduler.hasWork() && scheduler.nextDeadline().orElse(Instant.MAX).isAfter(ofView())) {
      return false;
    }
    Placements found = scheduler.place(ofView());
    laws.placements(live.current(), found, ofView());
    found.placed().forEach(placed -> placing.add(() -> assign(placed)));
    found.waiting().forEach(waiting -> placing.add(() -> explain(waiting)));
    return true;
  }

  private void assign(Placements.Placed placed) {
    String words = placed.preassigned() ? "confirmed" : "assigned";
    CommandResult commandResult =
        give(placed.task(), placed.assignCommand(status(TaskState.ASSIGNED, words, null), null));
    if (!(commandResult instanceof CommandResult.Done)) {
      time.after(
          Duration.ofSeconds(1),
          () -> {
            if (alive) {
              scheduler.refresh(live.current(), placed.task());
              poke();
            }
          });
    }
  }

  private void explain(Placements.Waiting waiting) {
    give(
        waiting.task(),
        new TaskCommand.SetTaskStatus(
            status(TaskState.PENDING, "pending task scheduling", waiting.error())));
  }

  private CommandResult give(TaskId task, TaskCommand command) {
    long cause =
        live.current().task(task).map(Versioned::desiredIndex).orElse(live.current().index());
    return commands
        .task(
            task,
            command,
            new Meta(clock.instant(), Principal.system("scheduler"), Cause.event(cause)))
        .toCompletableFuture()
        .join();
  }

  private TaskStatus status(TaskState state, String message, @Nullable String error) {
    return new TaskStatus(clock.instant(), state, message, error, null, new PortStatus(null));
  }
}
