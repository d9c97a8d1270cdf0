package io.skep.automation;

import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.model.Immutable;
import io.skep.model.LeftData;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.Placement;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.orchestrator.Eligibility;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.ForecastBudget;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A plan to move tasks of a replicated service to nodes that have fewer. It runs as an ordinary
 * update that changes only a label, which marks the tasks of some slots (replicas) as outdated. So
 * it uses the service's parallelism, delay and order, and survives a change of leader.
 *
 * @param command updates the service to {@code spec}, unless it has changed in the meantime
 * @param viewAfter the swarm state after the update, as a simulation ({@link Forecast}) predicts it
 */
public record Rebalancing(
    ServiceSpec spec, ServiceCommand command, List<Move> moves, SwarmView viewAfter) {
  private static final int MAX_MOVES = 200;

  /** A task that is expected to move, and the local volumes that would stay on its old node. */
  public record Move(long slot, NodeId from, NodeId to, List<LeftData> leftBehind) {}

  /** A node's count of the service's tasks and of all tasks, ordered as by the scheduler. */
  private record TaskCounts(long own, long all) {
    static final Comparator<TaskCounts> ORDER =
        Comparator.comparingLong(TaskCounts::own).thenComparingLong(TaskCounts::all);

    TaskCounts plus(TaskCounts other) {
      return new TaskCounts(own + other.own, all + other.all);
    }
  }

  /**
   * Returns why a service must not be rebalanced; empty if it may be. Its {@link DataPolicy} may
   * forbid or freely allow leaving data behind; otherwise the user must name the service.
   */
  public static Optional<String> skipReason(SwarmView view, ServiceId id, boolean namedByUser) {
    Service service = view.service(id).orElseThrow().value();
    ServiceSpec spec = service.spec();
    if (!service.hasNoOpenUpdate()) { // an update or rollback is running or paused
      return Optional.of("its update is not complete");
    }
    // A rebalance request covers all services, so nobody has approved it for this one.
    if (view.policy().labelsRequireApproval(Immutable.sortedOrEmpty(spec.labels()))) {
      return Optional.of("its changes need approval");
    }
    if (!leavesData(spec)) {
      return Optional.empty();
    }
    DataPolicy policy = view.dataPolicy(spec);
    if (policy instanceof DataPolicy.Never) {
      return Optional.of(
          (spec.label(DataPolicy.LABEL).isPresent() ? "it has the label " : "its policy is ")
              + DataPolicy.LABEL
              + "=never");
    }
    return namedByUser || policy instanceof DataPolicy.MoveFreely || spec.replicas().isEmpty()
        ? Optional.empty()
        : Optional.of(dataAdvice(spec));
  }

  /** Suggests {@code skep data move}, which copies local volumes but not bind mounts. */
  private static String dataAdvice(ServiceSpec spec) {
    TaskSpec template = spec.taskTemplate();
    return "its data would stay behind"
        + (template == null || LocalVolumes.writable(template).isEmpty()
            ? ""
            : "; 'skep data move' moves a task together with its volumes");
  }

  /** Whether a moved task would leave written data behind. Cluster volumes follow their task. */
  private static boolean leavesData(ServiceSpec spec) {
    return Optional.ofNullable(spec.taskTemplate())
        .map(TaskSpec::containerSpec)
        .map(ContainerSpec::mounts)
        .stream()
        .flatMap(List::stream)
        .anyMatch(
            mount ->
                mount.allowsWrites()
                    && !mount.hasSocketSource()
                    && !ClusterMount.TYPE.equals(mount.type()));
  }

  /**
   * Plans up to {@link #MAX_MOVES} moves. Empty if the service is not replicated, if the scheduler
   * would not spread it more evenly, or if the budget for the simulation runs out.
   */
  public static Optional<Rebalancing> of(
      SwarmView view, ServiceId id, Meta meta, Supplier<TaskId> ids, ForecastBudget budget) {
    Service service = view.service(id).orElseThrow().value();
    if (service.spec().replicas().isEmpty()) {
      return Optional.empty();
    }
    Map<Long, NodeId> before = nodesBySlot(view, id);
    // Drop slots that resources, ports or preferences would send back to the same node, and retry.
    for (List<Long> slots = slotsToMove(view, id, service); !slots.isEmpty(); ) {
      ServiceSpec spec = RebalanceLabel.set(service.spec(), service.revision() + 1, slots);
      Forecast.Outcome outcome =
          Forecast.of(view, id, List.of(new ServiceEvent.ServiceUpdated(spec)), meta, ids, budget);
      if (!budget.shouldContinue().getAsBoolean()) {
        return Optional.empty();
      }
      SwarmView finalView = outcome.finalView();
      Map<Long, NodeId> after = nodesBySlot(finalView, id);
      List<Move> moves =
          slots.stream()
              .map(
                  slot -> {
                    NodeId from = Objects.requireNonNull(before.get(slot));
                    return new Move(
                        slot,
                        from,
                        after.getOrDefault(slot, from),
                        outcome.actions().stream()
                            .filter(move -> move.slot() == slot)
                            .flatMap(move -> move.volumesLeftBehind().stream())
                            .toList());
                  })
              .filter(move -> !move.from().equals(move.to()))
              .toList();
      if (moves.size() == slots.size()) {
        return TaskCounts.ORDER.compare(unevenness(finalView, id), unevenness(view, id)) < 0
            ? Optional.of(
                new Rebalancing(
                    spec,
                    LoopStep.ServiceChange.to(
                            view, id, Automatic.Kind.REBALANCE, spec, "rebalancing")
                        .command(),
                    moves,
                    finalView))
            : Optional.empty();
      }
      slots = moves.stream().map(Move::slot).toList();
    }
    return Optional.empty();
  }

  /** Picks slots from the fullest node for as long as moving one improves the balance. */
  private static List<Long> slotsToMove(SwarmView view, ServiceId id, Service service) {
    TaskSpec template = service.spec().taskTemplate();
    Placement placement = template == null ? null : template.placement();
    Map<NodeId, TaskCounts> taskCounts = new TreeMap<>();
    view.nodes()
        .forEach(
            (node, entry) -> {
              if (entry.value().isReady()
                  && entry.value().isActive()
                  && entry.value().conditions().stream().noneMatch(each -> each.blocksTasks(true))
                  && Eligibility.meetsConstraints(node, entry.value(), placement)) {
                taskCounts.put(node, countTasks(view, id, node));
              }
            });
    Comparator<NodeId> byTaskCounts =
        Comparator.comparing(
            node -> Objects.requireNonNull(taskCounts.get(node)), TaskCounts.ORDER);
    Map<Long, NodeId> movable = nodesBySlot(view, id);
    movable.values().retainAll(taskCounts.keySet());
    List<Long> slots = new ArrayList<>();
    while (!movable.isEmpty() && slots.size() < MAX_MOVES) {
      Map.Entry<Long, NodeId> fullest =
          Collections.max(movable.entrySet(), Map.Entry.comparingByValue(byTaskCounts));
      NodeId emptiest = Collections.min(taskCounts.keySet(), byTaskCounts);
      taskCounts.merge(fullest.getValue(), new TaskCounts(-1, -1), TaskCounts::plus);
      if (byTaskCounts.compare(emptiest, fullest.getValue()) >= 0) {
        break;
      }
      taskCounts.merge(emptiest, new TaskCounts(1, 1), TaskCounts::plus);
      slots.add(fullest.getKey());
      movable.remove(slots.getLast());
    }
    return slots.stream().sorted().toList();
  }

  private static Stream<Task> runnable(SwarmView view, Set<TaskId> tasks) {
    return tasks.stream()
        .flatMap(task -> view.task(task).stream())
        .map(Versioned::value)
        .filter(Task::isRunnable);
  }

  private static Map<Long, NodeId> nodesBySlot(SwarmView view, ServiceId id) {
    Map<Long, NodeId> nodesBySlot = new TreeMap<>();
    runnable(view, view.tasksOf(id))
        .filter(task -> task.state() == TaskState.RUNNING)
        .forEach(task -> nodesBySlot.put(task.slot(), Objects.requireNonNull(task.nodeId())));
    return nodesBySlot;
  }

  private static TaskCounts countTasks(SwarmView view, ServiceId id, NodeId node) {
    return runnable(view, view.tasksOn(node))
        .map(task -> new TaskCounts(task.serviceId().equals(id) ? 1 : 0, 1))
        .reduce(new TaskCounts(0, 0), TaskCounts::plus);
  }

  /** Returns the sums of the squared task counts, which are smallest for an even spread. */
  private static TaskCounts unevenness(SwarmView view, ServiceId id) {
    return view.nodes().keySet().stream()
        .map(node -> countTasks(view, id, node))
        .map(each -> new TaskCounts(each.own * each.own, each.all * each.all))
        .reduce(new TaskCounts(0, 0), TaskCounts::plus);
  }
}
