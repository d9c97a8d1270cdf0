package io.skep.simulation;

import io.skep.command.Commands;
import io.skep.command.SwarmClock;
import io.skep.entity.CommandResult;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.runtime.PlannedCommands;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.whatif.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Simulates the actor of one planner, which sends one command at a time, so that anything can
 * happen in between. Commands that create objects go first; the others follow when these are done.
 */
final class Concern<K> {
  /**
   * How long to wait before planning again after a plan without effect; the same as in the actor.
   */
  private static final Duration RETRY = Duration.ofSeconds(1);

  private static final class Flight {
    final Deque<PlannedCommand> orders;
    final long clockOffset;
    boolean changed;

    Flight(Deque<PlannedCommand> orders, long clockOffset) {
      this.clockOffset = clockOffset;
      this.orders = orders;
    }
  }

  private final Planner<K> planner;
  private final LiveView live;
  private final Commands commands;
  private final Timeline time;
  private final SwarmClock clock;
  private final Chance chance;
  private final Laws laws;
  private final Set<K> dirty = new LinkedHashSet<>();
  private final Map<K, Flight> inFlight = new LinkedHashMap<>();
  private final Map<K, Instant> wakes = new LinkedHashMap<>();

  Concern(
      Planner<K> planner,
      LiveView live,
      Commands commands,
      Timeline time,
      SwarmClock clock,
      Chance chance,
      Laws laws) {
    this.planner = planner;
    this.live = live;
    this.commands = commands;
    this.time = time;
    this.clock = clock;
    this.chance = chance;
    this.laws = laws;
    dirty.addAll(new TreeSet<>(planner.allKeys(live.current())));
  }

  void follow(SwarmView before, SwarmView after, LoggedEvent event) {
    dirty.addAll(planner.affectedKeys(before, after, event));
  }

  private void wake() {
    wakes.entrySet().removeIf(e -> !e.getValue().isAfter(time.instant()) && add(e.getKey()));
  }

  private boolean add(K key) {
    dirty.add(key);
    return true;
  }

  /** Executes one step, if there is one. */
  boolean step() {
    wake();
    List<K> ready = dirty.stream().filter(key -> !inFlight.containsKey(key)).toList();
    if (!inFlight.isEmpty() && (ready.isEmpty() || chance.half())) {
      executeOne(chance.oneOf(List.copyOf(inFlight.keySet())));
      return true;
    }
    if (!ready.isEmpty()) {
      plan(ready.getFirst());
    }
    return !ready.isEmpty();
  }

  private void plan(K key) {
    dirty.remove(key);
    wakes.remove(key);
    SwarmView view = clock.shiftToWallClock(live.current());
    Plan plan = planner.plan(view, key, clock.instant());
    laws.plan(view, planner.name(), key, plan, clock.instant());
    if (plan.commands().isEmpty()) {
      if (plan.wakeAt() != null) {
        Instant latest = clock.instant().plus(Plan.MAX_WAKE_DELAY);
        Instant at = plan.wakeAt().isAfter(latest) ? latest : plan.wakeAt();
        wakes.put(key, time.instant().plus(Duration.between(clock.instant(), at)).plusMillis(1));
      }
      return;
    }
    List<PlannedCommand> creates =
        new ArrayList<>(plan.commands().stream().filter(PlannedCommand::creates).toList());
    List<PlannedCommand> rest =
        new ArrayList<>(plan.commands().stream().filter(o -> !o.creates()).toList());
    Collections.shuffle(creates, new Random(chance.random().nextLong()));
    Collections.shuffle(rest, new Random(chance.random().nextLong()));
    Deque<PlannedCommand> orders = new ArrayDeque<>(creates);
    orders.addAll(rest);
    inFlight.put(key, new Flight(orders, view.clockOffset()));
  }

  private void executeOne(K key) {
    Flight flight = inFlight.get(key);
    PlannedCommand plannedCommand = flight.orders.removeFirst();
    Meta meta =
        new Meta(
            clock.instant(flight.clockOffset),
            Principal.system(planner.name()),
            plannedCommand.recordedCause(),
            null,
            flight.clockOffset);
    CommandResult commandResult =
        PlannedCommands.send(commands, plannedCommand, meta).toCompletableFuture().join();
    flight.changed |= commandResult instanceof CommandResult.Done done && done.changed();
    if (flight.orders.isEmpty()) {
      inFlight.remove(key);
      if (flight.changed) {
        dirty.add(key);
        laws.cameToSomething(planner.name(), key);
      } else {
        wakes.put(key, time.instant().plus(RETRY));
        laws.cameToNothing(planner.name(), key, commandResult);
      }
    }
  }

  boolean isIdle() {
    return dirty.isEmpty() && inFlight.isEmpty();
  }

  /** Returns when, on the timeline, to plan again. */
  java.util.Optional<Instant> nextWake() {
    return wakes.values().stream().min(Instant::compareTo);
  }
}
