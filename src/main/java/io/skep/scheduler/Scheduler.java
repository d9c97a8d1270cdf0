package io.skep.scheduler;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.GenericResource;
import io.skep.state.BlockedNodes;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes for pending tasks. Keeps a model of nodes and tasks, which is updated with each
 * event. A {@link Claim} is the resources and ports that one task occupies on a node.
 *
 * <p>Not thread-safe. All state is derived from the view (the swarm's state), so {@link #of} can
 * create an equal scheduler at any time. A placement reserves its resources immediately, so that
 * the next round does not use them again; if the placement is refused, {@link #refresh} releases
 * them.
 */
public final class Scheduler {
  private final Map<NodeId, NodeInfo> nodes = new TreeMap<>();
  private final Map<TaskId, Claim> claims = new HashMap<>();
  private final PendingTasks pending = new PendingTasks();
  private final RecentFailures failures = new RecentFailures();
  private final SlotIndex slots = new SlotIndex(); // finds the tasks of one replica

  /** Ended tasks that still hold their resources, and whose failure is already counted. */
  private final Set<TaskId> endedWithClaim = new HashSet<>();

  private Instant leaderSince; // when this leader began to schedule
  private SwarmView currentView;
  private BlockedNodes blockedNodes; // Nodes with a problem, such as a full disk.

  private Scheduler(SwarmView view, Instant leaderSince) {
    this.currentView = view;
    this.blockedNodes = new BlockedNodes(view);
    this.leaderSince = leaderSince;
  }

  public static Scheduler of(SwarmView view) {
    return of(view, Instant.MIN);
  }

  public static Scheduler of(SwarmView view, Instant leaderSince) {
    Scheduler scheduler = new Scheduler(view, leaderSince);
    view.nodes()
        .forEach((id, node) -> scheduler.nodes.put(id, scheduler.newInfo(id, node.value())));
    view.tasks().entrySet().stream()
        .sorted(Comparator.comparingLong(entry -> entry.getValue().createdIndex()))
        .forEach(
            entry -> {
              Task task = entry.getValue().value();
              scheduler.setClaim(entry.getKey(), Claim.of(task).orElse(null));
              scheduler.setPending(entry.getKey(), entry.getValue());
              scheduler.recordFailure(task);
              if (Claim.isHeldAfterEnd(task)) {
                scheduler.endedWithClaim.add(entry.getKey());
              }
            });
    return scheduler;
  }

  public void applyEvents(SwarmView view, List<LoggedEvent> events) {
    setView(view);
    for (LoggedEvent event : events) {
      switch (event.kind()) {
        case TASK -> refresh(view, new TaskId(event.id()));
        case NODE -> refresh(view, new NodeId(event.id()));
        case SERVICE -> {
          pending.serviceChanged(new ServiceId(event.id()));
          slots.forget(new ServiceId(event.id()));
          if (!view.shared().volumes().all().isEmpty()) {
            // The service's replicas may have released the cluster volumes they had from a group.
            pending.capacityChanged();
          }
        }
        // Each may free a task: VOLUME is about cluster volumes, MOVE and DATA about local ones.
        case SWARM, VOLUME, MOVE, DATA -> pending.capacityChanged();
        default -> {}
      }
    }
  }

  /** Switches to a newer view. If the clock has jumped, shifts all stored times by the jump. */
  private void setView(SwarmView view) {
    Duration clockJump = Duration.ofMillis(view.clockOffset() - currentView.clockOffset());
    currentView = view;
    if (!clockJump.isZero()) {
      leaderSince = leaderSince.equals(Instant.MIN) ? leaderSince : leaderSince.plus(clockJump);
      failures.shiftTimes(clockJump);
      pending.onClockJump(clockJump, view.tasks());
    }
  }

  /** Updates a task from the view, and releases a reservation that the view does not confirm. */
  public void refresh(SwarmView view, TaskId id) {
    Versioned<Task> entry = view.tasks().get(id);
    Task task = entry == null ? null : entry.value();
    setView(view);
    Claim previous = claims.get(id);
    boolean hadEnded = endedWithClaim.remove(id);
    if (task != null) {
      pending.serviceChanged(task.serviceId());
      slots.add(id, task);
      if (Claim.isHeldAfterEnd(task)) {
        endedWithClaim.add(id);
      }
    }
    setClaim(id, task == null ? null : Claim.of(task).orElse(null));
    if (previous != null && !hadEnded && task != null && task.state().isTerminal()) {
      recordFailure(task);
    }
    setPending(id, entry);
  }

  private void refresh(SwarmView view, NodeId id) {
    Node node = view.node(id).map(Versioned::value).orElse(null);
    NodeInfo info = nodes.get(id);
    blockedNodes = new BlockedNodes(view);
    pending.capacityChanged();
    if (node == null) {
      nodes.remove(id);
      failures.forget(id);
    } else if (info != null && info.hasSameResources(node)) {
      info.update(node);
    } else {
      NodeInfo fresh = newInfo(id, node);
      // A new node has no placements in flight, so the view knows all of its claims.
      Stream<Claim> all =
          info == null
              ? view.tasksOn(id).stream().filter(claims::containsKey).map(claims::get)
              : claims.values().stream();
      all.filter(claim -> claim.node().equals(id)).forEach(fresh::add);
      nodes.put(id, fresh);
    }
  }

  private NodeInfo newInfo(NodeId id, Node node) {
    return new NodeInfo(id, node, () -> blockedNodes);
  }

  /** Counts a task's end against its node if the node may have caused it, as Swarm does. */
  private void recordFailure(Task task) {
    boolean counts =
        switch (task.outcome()) {
          // WITHDRAWN: ended before its start, for a problem of its node.
          case CRASHED, REJECTED, EVICTED, INTERRUPTED, WITHDRAWN -> true;
          case NOT_ENDED, COMPLETED, VOLUME_LOST, NODE_LOST, STOPPED -> false;
        };
    if (counts && task.nodeId() != null && task.endedAt() != null) {
      failures.add(task.nodeId(), TaskGroup.Key.of(task), task.endedAt());
    }
  }

  private void setClaim(TaskId id, @Nullable Claim claim) {
    Claim previous = claim == null ? claims.remove(id) : claims.put(id, claim);
    if (Objects.equals(previous, claim)) {
      return;
    }
    if (previous != null) {
      Optional.ofNullable(nodes.get(previous.node())).ifPresent(info -> info.remove(previous));
      pending.capacityChanged();
    }
    if (claim != null) {
      Optional.ofNullable(nodes.get(claim.node())).ifPresent(info -> info.add(claim));
    }
  }

  private void setPending(TaskId id, @Nullable Versioned<Task> entry) {
    // not told to stop
    if (entry != null && entry.value().state() == TaskState.PENDING && entry.value().isWanted()) {
      pending.put(id, entry);
    } else {
      pending.remove(id);
    }
  }

  Map<NodeId, NodeInfo> nodes() {
    return nodes;
  }

  PendingTasks pending() {
    return pending;
  }

  /** Whether {@link #place} has new tasks or nodes to consider. */
  public boolean hasWork() {
    return pending.hasWork();
  }

  /** Returns when the first wait for a node times out, so that {@link #place} must run again. */
  public Optional<Instant> nextDeadline() {
    return pending.firstDeadline(task -> true);
  }

  public Optional<Instant> nextDeadline(ServiceId service) {
    return pending.firstDeadline(task -> task.serviceId().equals(service));
  }

  /**
   * Places all tasks that can be placed. Tasks that found no node before are tried again only if
   * resources may have been freed since. A task that waits for the same reason as before is not
   * reported again.
   */
  public Placements place(Instant now) {
    PlacementRound round = new PlacementRound(pending, failures, slots, locality(now));
    pending.takeTasksToTry().forEach(round::classify);
    return round.finish();
  }

  /**
   * Orders healthy nodes first, then as Swarm does: nodes without repeated failures, then those
   * with the fewest tasks of the service, then the preferred one and those with the fewest tasks.
   */
  Comparator<NodeInfo> rank(TaskGroup group, @Nullable NodeId preferred, Instant now) {
    ConditionFilter conditions = ConditionFilter.of(group);
    return Comparator.<NodeInfo, Boolean>comparing(node -> !conditions.isHealthy(node))
        .thenComparingInt(node -> failures.penalty(node.id(), group.key(), now))
        .thenComparingInt(node -> node.activeTasksOf(group.service()))
        .thenComparingInt(node -> node.taskCountForRank(preferred))
        .thenComparing(NodeInfo::id);
  }

  /** Returns a verdict on each node, the best first; nodes that cannot run the task come last. */
  public List<Verdict> explain(TaskGroup group, Instant now) {
    return verdicts(group, null, now);
  }

  private List<Verdict> verdicts(TaskGroup group, @Nullable NodeId preferred, Instant now) {
    return new Verdicts(nodes.values(), group, failures, now).inOrder(rank(group, preferred, now));
  }

  /** Like the other {@code explain}, with an extra check if local data tie the task to a node. */
  public List<Verdict> explain(Task task, Instant now) {
    DataLocality locality = locality(now);
    NodeId preferred =
        new SlotPredecessors(locality.view(), slots).preferredNode(task).orElse(null);
    List<Verdict> verdicts =
        withClusterVolumes(
            verdicts(TaskGroup.of(task), preferred, now),
            VolumeFilter.of(locality.volumes(), task));
    return switch (locality.choose(task).orElse(null)) {
      case DataLocality.GoToData home -> Verdicts.restrictTo(home.node().id(), "volume", verdicts);
      // for its data's node
      case DataLocality.Wait wait -> Verdicts.restrictTo(wait.node(), "volume", verdicts);
      case DataLocality.LeaveData leave -> verdicts; // may start without its data
      case null ->
          new PlacementRound(pending, failures, slots, locality)
              .containerNode(task) // the node with a container that the task would reuse
              .map(node -> Verdicts.restrictTo(node.id(), "container", verdicts))
              .orElse(verdicts);
    };
  }

  private List<Verdict> withClusterVolumes(List<Verdict> verdicts, VolumeFilter filter) {
    if (!filter.isRelevant()) { // it mounts no cluster volumes
      return verdicts;
    }
    Function<Verdict, NodeInfo> node = each -> Objects.requireNonNull(nodes.get(each.node()));
    return verdicts.stream()
        .map(
            each ->
                each.withCheck(
                    new Verdict.Check(filter.name(), filter.choose(node.apply(each)).refusal())))
        .sorted(
            Comparator.comparing((Verdict each) -> !each.fits())
                .thenComparing(each -> !filter.hasVolumeAttached(node.apply(each))))
        .toList();
  }

  private DataLocality locality(Instant now) {
    return new DataLocality(
        currentView, nodes, claims, new VolumeUses(currentView), leaderSince, now);
  }

  /** Assigns a pending task to this node, as if {@link #place} had decided so. */
  void assumePlaced(TaskId id, NodeId nodeId, @Nullable List<GenericResource> resources) {
    if (pending.contains(id)) {
      setClaim(
          id, ResourceDemand.of(TaskGroup.of(pending.task(id))).activeClaim(nodeId, resources));
      setPending(id, null);
    }
  }
}
