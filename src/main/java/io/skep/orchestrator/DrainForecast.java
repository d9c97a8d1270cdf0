package io.skep.orchestrator;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.NodeSpec;
import io.skep.orchestrator.Forecast.Action;
import io.skep.orchestrator.Forecast.Outcome;
import io.skep.state.NodeDrain;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The predicted effect of draining a node on each service with a task there. Services are simulated
 * in name order, global ones last, each on the swarm state (view) that the previous one has left.
 */
public record DrainForecast(NodeDrain drain, Map<ServiceId, Outcome> services) {
  /**
   * Predicts a drain, or the rest of one. A null deadline means the node's own; any other must be
   * valid for the label {@link DrainDeadline#THIS_DRAIN_LABEL}.
   */
  public static DrainForecast of(
      SwarmView view,
      NodeId node,
      @Nullable String deadline,
      Meta meta,
      Supplier<TaskId> newTaskIds,
      ForecastBudget budget) {
    NodeSpec spec = DrainDeadline.draining(view.node(node).orElseThrow().value().spec(), deadline);
    DryRunSwarm drained = new DryRunSwarm(view, (before, after, event) -> {});
    drained.append(
        EntityKind.NODE.persistenceId(node.value()), new NodeEvent.NodeUpdated(spec), meta);
    // Assumes that the one-off tasks of "skep run" end immediately, as it does for jobs.
    view.tasksOn(node).stream()
        .filter(task -> OneOffNames.isOneOff(view.task(task).orElseThrow().value().serviceId()))
        .forEach(
            task ->
                drained.append(
                    EntityKind.TASK.persistenceId(task.value()),
                    new TaskEvent.TaskRemoved(),
                    meta));
    Map<ServiceId, Outcome> outcomes = new LinkedHashMap<>();
    SwarmView simulated = drained.view();
    Duration lastNonGlobalAction = Duration.ZERO;
    for (ServiceId service : affectedServices(view, node)) {
      boolean global = GlobalDrain.isGlobal(view, service);
      Duration startOffset = global ? lastNonGlobalAction : Duration.ZERO;
      Outcome outcome =
          Forecast.ofDrain(simulated, service, meta.time().plus(startOffset), newTaskIds, budget);
      // Ignores global tasks on other draining nodes, whose timing depends on services that are not
      // simulated here.
      outcome =
          filterAndShift(outcome, action -> !global || node.equals(action.node()), startOffset);
      outcomes.put(service, outcome);
      simulated = outcome.finalView();
      for (Action action : outcome.actions()) {
        if (!global
            && node.equals(action.node())
            && action.delay().compareTo(lastNonGlobalAction) > 0) {
          lastNonGlobalAction = action.delay();
        }
      }
    }
    return new DrainForecast(NodeDrain.of(drained.view(), node).orElseThrow(), outcomes);
  }

  private static List<ServiceId> affectedServices(SwarmView view, NodeId node) {
    Set<ServiceId> onNode =
        GlobalDrain.liveTasks(view, node).map(Task::serviceId).collect(Collectors.toSet());
    return new TreeMap<>(view.serviceNames())
        .values().stream()
            .filter(onNode::contains)
            .sorted(Comparator.comparing(id -> GlobalDrain.isGlobal(view, id)))
            .toList();
  }

  /** Keeps the matching actions, and makes their times relative to the start of the drain. */
  private static Outcome filterAndShift(
      Outcome outcome, Predicate<Action> filter, Duration startOffset) {
    List<Action> actions =
        outcome.actions().stream()
            .filter(filter)
            .map(
                action ->
                    new Action(
                        action.kind(),
                        action.task(),
                        action.slot(),
                        action.node(),
                        action.delay().plus(startOffset),
                        action.volumesLeftBehind(),
                        action.canary()))
            .toList();
    return new Outcome(
        outcome.finalView(),
        actions,
        actions.isEmpty() ? Duration.ZERO : actions.getLast().delay(),
        outcome.converged());
  }

  /** Whether a service loses its last task before the deadline, with no node for a replacement. */
  public boolean causesOutage(ServiceId id, Instant now) {
    Forecast.Outcome outcome = Objects.requireNonNull(services.get(id));
    List<Task> desiredTasks =
        outcome.finalView().tasksOf(id).stream()
            .map(task -> outcome.finalView().task(task).orElseThrow().value())
            .filter(task -> task.isWanted() && task.slot() > 0) // replicas that should run
            .toList();
    return !desiredTasks.isEmpty()
        && desiredTasks.stream().allMatch(task -> task.state() == TaskState.PENDING)
        && outcome.actions().stream()
            .noneMatch(
                action -> action.delay().isPositive() && drain.isOverdue(now.plus(action.delay())));
  }

  /** Whether the service's data policy is to never leave the node that has its local volumes. */
  public boolean waitsForDataNode(ServiceId id) {
    return Objects.requireNonNull(services.get(id))
        .finalView()
        .service(id)
        .filter(
            it ->
                Objects.requireNonNull(services.get(id)).finalView().dataPolicy(it.value().spec())
                    instanceof DataPolicy.Never)
        .isPresent();
  }
}
