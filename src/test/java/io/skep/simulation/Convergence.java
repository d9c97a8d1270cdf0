package io.skep.simulation;

import io.skep.agent.engine.ContainerView;
import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.scheduler.NaiveScheduler;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Checks whether the swarm is in its desired state, and if not, reports the differences. */
final class Convergence {
  private static final Duration STEP = Duration.ofSeconds(5);
  private static final Duration PATIENCE = Duration.ofMinutes(30);

  private final SimulatedSwarm swarm;
  private final Set<ServiceId> services;

  Convergence(SimulatedSwarm swarm, Set<ServiceId> services) {
    this.swarm = swarm;
    this.services = Set.copyOf(services);
  }

  /** Runs the swarm until it has only these services, in their desired states. */
  static void await(SimulatedSwarm swarm, Set<ServiceId> services) {
    Convergence convergence = new Convergence(swarm, services);
    for (Duration passed = Duration.ZERO;
        passed.compareTo(PATIENCE) < 0;
        passed = passed.plus(STEP)) {
      swarm.run(STEP);
      if (convergence.problems().isEmpty()) {
        return;
      }
    }
    List<String> problems = convergence.problems();
    Laws.hold("the swarm converges once faults stop", problems.isEmpty(), problems);
  }

  List<String> problems() {
    List<String> problems = new ArrayList<>();
    SwarmView view = swarm.view();
    SimulatedLeader leader = swarm.leader();
    if (leader == null || !leader.isIdle()) {
      return List.of("no leader, or it is at work");
    }
    for (SimulatedNode node : swarm.nodes()) {
      Node known = view.node(node.id()).map(Versioned::value).orElse(null);
      if (known == null || (node.isOff() ? !known.isDown() : !known.isReady())) {
        problems.add("node " + node.id() + " is not as its host is: " + known);
      }
    }
    if (!problems.isEmpty()) {
      return problems;
    }
    if (!view.services().keySet().equals(services)) {
      problems.add("services are " + view.services().keySet());
    }
    List<Task> tasks = new ArrayList<>();
    view.tasks().values().forEach(entry -> tasks.add(entry.value()));
    NaiveScheduler naive = new NaiveScheduler(view.nodes(), tasks);
    view.tasks().forEach((id, entry) -> task(view, naive, id, entry.value(), problems));
    new TreeSet<>(services)
        .forEach(id -> problems.addAll(new ServiceConvergence(view, id).problems()));
    engines(view, problems);
    return problems;
  }

  private void task(
      SwarmView view, NaiveScheduler naive, TaskId id, Task task, List<String> problems) {
    if (!view.services().containsKey(task.serviceId())) {
      boolean unreachable =
          task.nodeId() != null
              && view.node(task.nodeId()).map(Versioned::value).filter(Node::isDown).isPresent();
      if (!unreachable || task.desired() != TaskState.REMOVE) {
        problems.add("task " + id + " of no service: " + task);
      }
      return;
    }
    boolean wanted = !task.desired().isAfter(TaskState.COMPLETE);
    boolean began = task.state().compareTo(TaskState.ASSIGNED) >= 0;
    Node node =
        task.nodeId() == null ? null : view.node(task.nodeId()).map(Versioned::value).orElse(null);
    boolean dead = node != null && node.isDown();
    if (wanted && began && !task.state().isTerminal()) {
      placed(task, node, problems);
    }
    if (!wanted && began && !task.state().isTerminal() && !dead) {
      problems.add("task " + id + " was told to stop and has not: " + task);
    }
    if (task.desired() == TaskState.REMOVE && !dead) {
      problems.add("task " + id + " is to be removed and is still there");
    }
    if (wanted && task.state() == TaskState.PENDING) {
      boolean fits =
          task.nodeId() != null
              ? view.nodes().containsKey(task.nodeId()) && naive.fits(task.nodeId(), task)
              : view.nodes().keySet().stream().anyMatch(each -> naive.fits(each, task));
      if (task.status().err() == null || (fits && !DataLaws.mayWaitForever(view, naive, task))) {
        problems.add("task " + id + " waits, though some node can take it: " + task);
      }
    }
  }

  /** A running task is on a node that may run it. */
  private static void placed(Task task, @Nullable Node node, List<String> problems) {
    var placement = task.spec().placement();
    List<String> constraints = placement == null ? null : placement.constraints();
    if (node == null || node.isDown() || node.isDrained()) {
      problems.add("a task is wanted on a node that cannot have it: " + task + " on " + node);
    } else if (constraints != null
        && constraints.stream().anyMatch(c -> !NaiveScheduler.meets(c, task.nodeId(), node))) {
      problems.add("a task is on a node that breaks its constraints: " + task);
    }
  }

  /** The running containers are exactly those of running tasks, each on the right node. */
  private void engines(SwarmView view, List<String> problems) {
    for (SimulatedNode node : swarm.nodes()) {
      if (node.isOff()) {
        continue;
      }
      Set<String> wanted = new TreeSet<>();
      Set<String> starting = new TreeSet<>();
      for (TaskId id : view.tasksOn(node.id())) {
        TaskState state = view.tasks().get(id).value().state();
        if (state == TaskState.RUNNING) {
          wanted.add(id.value());
        } else if (state == TaskState.STARTING) {
          starting.add(id.value());
        }
      }
      Set<String> running = new TreeSet<>();
      for (ContainerView container : node.running()) {
        running.add(container.labels().getOrDefault("com.docker.swarm.task.id", "?"));
      }
      running.removeAll(starting);
      if (!wanted.equals(running)) {
        problems.add("node " + node.id() + " runs " + running + " instead of " + wanted);
      }
    }
  }
}
