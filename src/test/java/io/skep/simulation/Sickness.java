package io.skep.simulation;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.NodeCondition;
import io.skep.scheduler.NaiveScheduler;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Makes the hosts of a story sick, and checks that no task is left to them without a word. */
final class Sickness {
  private static final Duration SOON = Duration.ofSeconds(45);
  private static final Duration WATCHED = Duration.ofMinutes(2);
  private static final Duration STEP = Duration.ofSeconds(5);

  private final SimulatedSwarm swarm;
  private final Chance chance;

  Sickness(SimulatedSwarm swarm) {
    this.swarm = swarm;
    this.chance = swarm.chance();
  }

  /** Makes a host sick or well again, or one of its containers unkillable. */
  void strike() {
    if (!swarm.nodes().isEmpty() && chance.below(3) == 0) {
      chance.oneOf(swarm.nodes()).holdOne();
    } else if (!swarm.nodes().isEmpty()) {
      NodeCondition.Type type =
          chance.any(
              NodeCondition.Type.ENGINE_UNAVAILABLE,
              NodeCondition.Type.DISK_FULL,
              NodeCondition.Type.DISK_FULL,
              NodeCondition.Type.DISK_READ_ONLY,
              NodeCondition.Type.ADDRESS_CHANGED,
              NodeCondition.Type.CLOCK_WRONG);
      chance.oneOf(swarm.nodes()).sickWith(chance.below(3) == 0 ? null : type);
    }
  }

  /** Checks the law for a while in which sickness is the only fault, and then heals all hosts. */
  void watchAndHeal() {
    Map<TaskId, Instant> since = new HashMap<>();
    for (long step = 0; step < WATCHED.dividedBy(STEP); step++) {
      Instant now = swarm.time().instant();
      SwarmView view = swarm.view();
      since
          .keySet()
          .removeIf(id -> view.task(id).filter(it -> isStranded(view, it.value())).isEmpty());
      view.tasks()
          .forEach(
              (id, task) -> {
                if (isStranded(view, task.value())) {
                  Laws.hold(
                      "a task that a healthy node could run is running soon, or names what it waits for",
                      since.computeIfAbsent(id, _ -> now).plus(SOON).isAfter(now),
                      id,
                      task.value());
                }
              });
      swarm.run(STEP);
    }
    swarm.nodes().forEach(SimulatedNode::heal);
    swarm.run(Duration.ofMinutes(6));
    for (SimulatedNode host : swarm.nodes()) {
      Node node = swarm.view().node(host.id()).orElseThrow().value();
      Laws.hold(
          "a condition ends with its cause", host.isOff() || node.conditions().isEmpty(), node);
    }
  }

  /** Whether a task should be on its way, and is without a node and a reason, or on a sick node. */
  private static boolean isStranded(SwarmView view, Task task) {
    if (!task.isRunnable() || !TaskState.STARTING.isAfter(task.state())) {
      return false;
    }
    if (task.state() == TaskState.PENDING) {
      return task.status().err() == null;
    }
    return view.node(task.nodeId())
        .map(Versioned::value)
        .filter(new NaiveScheduler(view.nodes(), List.of())::isKeptFromTasks)
        .isPresent();
  }
}
