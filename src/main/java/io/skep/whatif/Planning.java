package io.skep.whatif;

import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.TrialSwarm;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Runs one planner in a what-if replay, as the leader does: plans again when an event or a deadline
 * requires it, and creates tasks before it stops others.
 */
final class Planning<K extends Comparable<K>> {
  /** The delay after a plan that had no effect; the same as on the leader. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Planner<K> planner;
  private final TrialSwarm swarm;
  private final Timeline time;
  private final ReplayedAgents agents;
  private final Runnable wake;
  private final TreeSet<K> due = new TreeSet<>();
  private final Set<K> inFlight = new HashSet<>();
  private final Map<K, Instant> wakes = new HashMap<>();

  /** Starts with all keys due. {@code wake} is called when it is time to plan again. */
  Planning(
      Planner<K> planner, TrialSwarm swarm, Timeline time, ReplayedAgents agents, Runnable wake) {
    this.planner = planner;
    this.swarm = swarm;
    this.time = time;
    this.agents = agents;
    this.wake = wake;
    due.addAll(planner.all(swarm.view()));
  }

  void follow(SwarmView before, SwarmView after, LoggedEvent event) {
    due.addAll(planner.touched(before, after, event));
  }

  /** Plans for all due keys, except those whose last plan is still being executed. */
  void run() {
    List<K> now = due.stream().filter(key -> !inFlight.contains(key)).toList();
    now.forEach(due::remove);
    now.forEach(this::plan);
  }

  private void plan(K key) {
    wakes.remove(key);
    Plan plan = planner.plan(swarm.view(), key, time.instant());
    if (!plan.orders().isEmpty()) {
      inFlight.add(key);
      List<PlannedCommand> creating =
          plan.orders().stream().filter(PlannedCommand::creates).toList();
      List<PlannedCommand> rest = plan.orders().stream().filter(order -> !order.creates()).toList();
      long before = swarm.view().index();
      carryOut(creating, () -> carryOut(rest, () -> conclude(key, before)));
    } else if (plan.wakeAt() != null) {
      wakeAt(key, plan.wakeAt().plusMillis(1));
    }
  }

  /** Executes each command at its due time, and runs {@code then} after the last one. */
  private void carryOut(List<PlannedCommand> orders, Runnable then) {
    Instant last = time.instant();
    for (PlannedCommand order : orders) {
      Instant at = agents.due(order);
      time.at(at, () -> swarm.carryOut(order, planner.name(), time.instant()));
      last = at.isAfter(last) ? at : last;
    }
    time.at(last, then);
  }

  private void conclude(K key, long before) {
    inFlight.remove(key);
    if (swarm.view().index() > before) {
      due.add(key);
      wake.run();
    } else {
      wakeAt(key, time.instant().plus(RETRY));
    }
  }

  private void wakeAt(K key, Instant at) {
    wakes.put(key, at);
    time.at(
        at,
        () -> {
          if (wakes.remove(key, at)) {
            due.add(key);
            wake.run();
          }
        });
  }
}
