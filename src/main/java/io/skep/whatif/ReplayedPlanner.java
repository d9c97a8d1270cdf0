package io.skep.whatif;

import io.skep.orchestrator.DryRunSwarm;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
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
 * Runs one planner (a control loop of the leader) in a what-if replay, which simulates past events
 * on a virtual clock. As on the leader, it plans again when an event or a deadline requires it, and
 * creates tasks before it stops others. A key identifies an object to plan for.
 */
final class ReplayedPlanner<K extends Comparable<K>> {
  /** The delay after a plan that had no effect; the same as on the leader. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Planner<K> planner;
  private final DryRunSwarm swarm;
  private final Timeline timeline;
  private final ReplayedAgents agents;
  private final Runnable wake;
  private final TreeSet<K> due = new TreeSet<>();
  private final Set<K> inFlight = new HashSet<>();
  private final Map<K, Instant> wakeTimes = new HashMap<>();

  /** Starts with all keys due. {@code wake} is called when it is time to plan again. */
  ReplayedPlanner(
      Planner<K> planner,
      DryRunSwarm swarm,
      Timeline timeline,
      ReplayedAgents agents,
      Runnable wake) {
    this.planner = planner;
    this.swarm = swarm;
    this.timeline = timeline;
    this.agents = agents;
    this.wake = wake;
    due.addAll(planner.allKeys(swarm.view()));
  }

  void onEvent(SwarmView before, SwarmView after, LoggedEvent event) {
    due.addAll(planner.affectedKeys(before, after, event));
  }

  /** Plans for all due keys, except those whose last plan is still being executed. */
  void run() {
    List<K> ready = due.stream().filter(key -> !inFlight.contains(key)).toList();
    ready.forEach(due::remove);
    ready.forEach(this::plan);
  }

  private void plan(K key) {
    wakeTimes.remove(key);
    Plan plan = planner.plan(swarm.view(), key, timeline.instant());
    if (!plan.commands().isEmpty()) {
      inFlight.add(key);
      List<PlannedCommand> creating =
          plan.commands().stream().filter(PlannedCommand::creates).toList();
      List<PlannedCommand> others =
          plan.commands().stream().filter(command -> !command.creates()).toList();
      long before = swarm.view().index();
      execute(creating, () -> execute(others, () -> onExecuted(key, before)));
    } else if (plan.wakeAt() != null) {
      wakeAt(key, plan.wakeAt().plusMillis(1));
    }
  }

  /** Executes each command at its due time, and runs {@code then} after the last one. */
  private void execute(List<PlannedCommand> commands, Runnable then) {
    Instant last = timeline.instant();
    for (PlannedCommand command : commands) {
      Instant at = agents.executionTime(command);
      timeline.at(at, () -> swarm.execute(command, planner.name(), timeline.instant()));
      last = at.isAfter(last) ? at : last;
    }
    timeline.at(last, then);
  }

  private void onExecuted(K key, long indexBefore) {
    inFlight.remove(key);
    if (swarm.view().index() > indexBefore) {
      due.add(key);
      wake.run();
    } else {
      wakeAt(key, timeline.instant().plus(RETRY_DELAY));
    }
  }

  private void wakeAt(K key, Instant at) {
    wakeTimes.put(key, at);
    timeline.at(
        at,
        () -> {
          if (wakeTimes.remove(key, at)) {
            due.add(key);
            wake.run();
          }
        });
  }
}
