package io.skep.scheduler;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.GenericResource;
import io.skep.scheduler.Placements.Placed;
import io.skep.scheduler.Placements.Waiting;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes for pending tasks. Keeps a model of nodes and tasks, which is updated with each
 * event.
 *
 * <p>Not thread-safe. All of its state is derived from the view: {@link #of} creates an equal
 * scheduler at any time. A placement reserves its resources at once, so that the next round does
 * not use them again; if the placement is refused, {@link #refresh} releases them.
 */
public final class Scheduler {
  private final Map<NodeId, NodeInfo> nodes = new TreeMap<>();
  private final Map<TaskId, Claim> claims = new HashMap<>();
  private final Map<TaskId, Versioned<Task>> pending = new LinkedHashMap<>();
  private final Set<TaskId> tried = new HashSet<>();
  private final RecentFailures failures = new RecentFailures();
  private boolean roomMayHaveCome;

  private Scheduler() {}

  /** Creates a scheduler with the state of the view. */
  public static Scheduler of(SwarmView view) {
    Scheduler scheduler = new Scheduler();
    view.nodes().forEach((id, node) -> scheduler.nodes.put(id, new NodeInfo(id, node.value())));
    view.tasks().entrySet().stream()
        .sorted(Comparator.comparingLong(entry -> entry.getValue().createdIndex()))
        .forEach(
            entry -> {
              Task task = entry.getValue().value();
              scheduler.setClaim(entry.getKey(), Claim.of(task).orElse(null));
              scheduler.setPending(entry.getKey(), entry.getValue());
              scheduler.noteFailure(task);
            });
    return scheduler;
  }

  /**
   * Updates the state with these events.
   *
   * @param view the view after the events
   */
  public void follow(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      switch (event.kind()) {
        case TASK -> refresh(view, new TaskId(event.id()));
        case NODE -> refresh(view, new NodeId(event.id()));
        default -> {}
      }
    }
  }

  /** Updates a task to its state in the view, and releases resources that were reserved for it. */
  public void refresh(SwarmView view, TaskId id) {
    Versioned<Task> entry = view.tasks().get(id);
    Task task = entry == null ? null : entry.value();
    Claim had = claims.get(id);
    setClaim(id, task == null ? null : Claim.of(task).orElse(null));
    if (had != null && task != null && task.state().isTerminal()) {
      noteFailure(task);
    }
    setPending(id, entry);
  }

  private void refresh(SwarmView view, NodeId id) {
    Node node = view.node(id).map(Versioned::value).orElse(null);
    NodeInfo load = nodes.get(id);
    roomMayHaveCome = true;
    if (node == null) {
      nodes.remove(id);
      failures.forget(id);
    } else if (load != null && load.hasSameResources(node)) {
      load.describe(node);
    } else {
      NodeInfo fresh = new NodeInfo(id, node);
      // Nothing is reserved on a new node but what the view has.
      Stream<Claim> all =
          load == null
              ? view.tasksOn(id).stream().filter(claims::containsKey).map(claims::get)
              : claims.values().stream();
      all.filter(claim -> claim.node().equals(id)).forEach(fresh::add);
      nodes.put(id, fresh);
    }
  }

  private void noteFailure(Task task) {
    TaskState state = task.state();
    if (task.nodeId() != null
        && task.endedAt() != null
        && (state == TaskState.FAILED || state == TaskState.REJECTED)) {
      failures.add(task.nodeId(), TaskGroup.Key.of(task), task.endedAt());
    }
  }

  private void setClaim(TaskId id, @Nullable Claim claim) {
    Claim had = claim == null ? claims.remove(id) : claims.put(id, claim);
    if (Objects.equals(had, claim)) {
      return;
    }
    if (had != null) {
      Optional.ofNullable(nodes.get(had.node())).ifPresent(load -> load.remove(had));
      roomMayHaveCome = true;
    }
    if (claim != null) {
      Optional.ofNullable(nodes.get(claim.node())).ifPresent(load -> load.add(claim));
    }
  }

  private void setPending(TaskId id, @Nullable Versioned<Task> entry) {
    if (entry != null
        && entry.value().state() == TaskState.PENDING
        && !entry.value().desired().isAfter(TaskState.COMPLETE)) {
      pending.put(id, entry);
    } else {
      pending.remove(id);
      tried.remove(id);
    }
  }

  /** Whether {@link #place} has new tasks or nodes to consider. */
  public boolean hasWork() {
    return roomMayHaveCome ? !pending.isEmpty() : pending.size() > tried.size();
  }

  /**
   * Places all tasks that can be placed. Tasks that failed before are tried again only if resources
   * may have become free since. A task that waits for the same reason as before is not reported
   * again.
   */
  public Placements place(Instant now) {
    Map<TaskGroup.Key, List<TaskId>> groups = new LinkedHashMap<>();
    List<TaskId> preassigned = new ArrayList<>();
    pending.forEach(
        (id, entry) -> {
          if (roomMayHaveCome || !tried.contains(id)) {
            Task task = entry.value();
            (task.nodeId() != null
                    ? preassigned
                    : groups.computeIfAbsent(TaskGroup.Key.of(task), key -> new ArrayList<>()))
                .add(id);
          }
        });
    roomMayHaveCome = false;
    List<Placed> placed = new ArrayList<>();
    List<Waiting> waiting = new ArrayList<>();
    Map<TaskGroup.Key, Pipeline> pipelines = new HashMap<>();
    preassigned.forEach(id -> confirm(id, pipelines, placed, waiting));
    groups.values().forEach(group -> placeGroup(group, now, placed, waiting));
    return new Placements(placed, waiting);
  }

  private void confirm(
      TaskId id,
      Map<TaskGroup.Key, Pipeline> pipelines,
      List<Placed> placed,
      List<Waiting> waiting) {
    Task task = task(id);
    TaskGroup group = TaskGroup.of(task);
    Pipeline pipeline = pipelines.computeIfAbsent(group.key(), key -> Pipeline.of(group));
    NodeInfo node = task.nodeId() == null ? null : nodes.get(task.nodeId());
    if (node == null) {
      tried.add(id);
    } else if (pipeline.fits(node)) {
      placed.add(reserve(id, ResourceDemand.of(group), node, true));
    } else {
      wait(id, pipeline.explain(List.of(node)), waiting);
    }
  }

  private void placeGroup(
      List<TaskId> ids, Instant now, List<Placed> placed, List<Waiting> waiting) {
    TaskGroup group = TaskGroup.of(task(ids.getFirst()));
    ResourceDemand resourceDemand = ResourceDemand.of(group);
    Pipeline pipeline = Pipeline.of(group);
    TaskGroup.Key key = group.key();
    SpreadTree tree =
        SpreadTree.of(
            nodes.values(), group, pipeline, node -> failures.penalty(node.id(), key, now));
    int next = 0;
    for (Optional<NodeInfo> best = tree.take(); best.isPresent(); best = tree.take()) {
      NodeInfo node = best.get();
      placed.add(reserve(ids.get(next++), resourceDemand, node, false));
      if (next == ids.size()) {
        return;
      }
      tree.placed(pipeline.fits(node));
    }
    String why = pipeline.explain(nodes.values());
    String error = why.isEmpty() ? "no suitable node" : "no suitable node (" + why + ")";
    ids.subList(next, ids.size()).forEach(id -> wait(id, error, waiting));
  }

  /**
   * Returns Swarm's ranking: nodes without repeated failures first, then those with the fewest
   * tasks of the service, then those with the fewest tasks.
   */
  Comparator<NodeInfo> rank(TaskGroup group, Instant now) {
    return Comparator.<NodeInfo>comparingInt(node -> failures.penalty(node.id(), group.key(), now))
        .thenComparingInt(node -> node.activeOf(group.service()))
        .thenComparingInt(NodeInfo::active)
        .thenComparing(NodeInfo::id);
  }

  private Placed reserve(
      TaskId id, ResourceDemand resourceDemand, NodeInfo node, boolean preassigned) {
    Claim claim =
        resourceDemand.on(node.id(), node.generic().choose(resourceDemand.reservation().generic()));
    claims.put(id, claim);
    node.add(claim);
    pending.remove(id);
    tried.remove(id);
    return new Placed(id, node.id(), claim.generic(), preassigned);
  }

  private void wait(TaskId id, String error, List<Waiting> waiting) {
    tried.add(id);
    if (!error.equals(task(id).status().err())) {
      waiting.add(new Waiting(id, error));
    }
  }

  private Task task(TaskId id) {
    return Objects.requireNonNull(pending.get(id), "a pending task").value();
  }

  /** Returns a verdict on each node, the best first; nodes that cannot run the task come last. */
  public List<Verdict> explain(TaskGroup group, Instant now) {
    return new Verdicts(nodes.values(), group, failures, now).inOrder(rank(group, now));
  }

  /** Assigns a pending task to this node, as if {@link #place} had decided so. */
  void assume(TaskId id, NodeId nodeId, @Nullable List<GenericResource> resources) {
    Versioned<Task> entry = pending.get(id);
    if (entry != null) {
      setClaim(id, ResourceDemand.of(TaskGroup.of(entry.value())).on(nodeId, resources));
      setPending(id, null);
    }
  }
}
