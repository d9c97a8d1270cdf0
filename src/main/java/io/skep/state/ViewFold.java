package io.skep.state;

import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.PolicyDecider;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterDecider;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.config.ConfigEvent;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeDecider;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.retention.HistoryEvent;
import io.skep.entity.retention.StateRecorded;
import io.skep.entity.secret.SecretEvent;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.subscription.SubscriptionEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskDecider;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.RestartPolicy;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * Computes the next view (the state of the swarm) from a view and an event. Uses the entities' own
 * deciders (their state machines), so that the view and the entities always agree. The view's
 * {@code shared()} part holds secrets, networks, volumes, addresses and deployments.
 *
 * <p>The horizon is the point in the log from which the history is complete. Earlier events may be
 * emptied (their content is erased), or archived: of those, the log retains only some, with (KEPT)
 * or without (DETACHED) the earlier events of their entity.
 */
final class ViewFold {
  private static final ClusterDecider CLUSTER = new ClusterDecider();

  private ViewFold() {}

  static SwarmView apply(SwarmView before, LoggedEvent logged) {
    if (logged.isArchivePlaceholder()) { // the placeholder for all archived events
      return logged.archivedState().orElseThrow().view();
    }
    return switch (logged.place()) {
      case LIVE -> applyEvent(before, logged);
      case KEPT -> markIncomplete(applyEvent(markIncomplete(before, logged), logged), logged);
      case DETACHED -> markIncomplete(before, logged);
    };
  }

  /** Marks the view as incomplete: within the archived range it has only the retained objects. */
  private static SwarmView markIncomplete(SwarmView view, LoggedEvent logged) {
    return view.withHorizon(logged.index(), view.horizon().withAhead(true));
  }

  private static SwarmView applyEvent(SwarmView before, LoggedEvent logged) {
    // Follow any jump of the wall clock. An event is orphaned if earlier ones of its object were
    // emptied. DataHomes and VolumeRecordFold track which nodes hold the local volumes.
    SwarmView view = ClockShift.forEvent(before, logged);
    SwarmView next =
        logged.recorded().event() instanceof EmptiedEvent || EmptiedFold.isOrphaned(view, logged)
            ? EmptiedFold.apply(view, logged)
            : VolumeRecordFold.afterEvent(
                view, DataHomes.afterEvent(view, applyToEntity(view, logged), logged), logged);
    next = Volumes.updateUsers(view, next, logged);
    // The event at the horizon carries the state that the remaining events cannot rebuild.
    return logged.derived() == null ? next : DerivedStates.restore(next, logged.derived());
  }

  private static SwarmView applyToEntity(SwarmView view, LoggedEvent logged) {
    Meta meta = logged.recorded().meta();
    Object event = logged.recorded().event();
    return switch (logged.kind()) {
      case SWARM -> applyCluster(view, logged.index(), (ClusterEvent) event, meta);
      case NODE ->
          recordLeaderDefaults(
              updateNodeNumbers(applyNode(view, logged, (NodeEvent) event, meta), logged), logged);
      case SERVICE ->
          Deployments.afterServiceEvent(
              updateServiceAddresses(
                  applyService(view, logged, (ServiceEvent) event, meta), logged),
              logged);
      case TASK ->
          updateTaskAddresses(view, applyTask(view, logged, (TaskEvent) event, meta), logged);
      case SECRET -> SharedFold.applySecret(view, logged, (SecretEvent) event, meta);
      case CONFIG -> SharedFold.applyConfig(view, logged, (ConfigEvent) event, meta);
      case NETWORK -> SharedFold.applyNetwork(view, logged, (NetworkEvent) event, meta);
      case SUBSCRIPTION ->
          SharedFold.applySubscription(view, logged, (SubscriptionEvent) event, meta);
      case VOLUME -> Volumes.apply(view, logged, (VolumeEvent) event);
      case DEPLOYMENT ->
          view.shared().deployments().with(logged, (DeploymentEvent) event).putInView(view, logged);
      case MOVE -> Moves.apply(view, logged, (MoveEvent) event);
      case HISTORY -> applyHistory(view, logged, (HistoryEvent) event);
      case ACCESS ->
          view.withPolicy(
              logged.index(), new PolicyDecider().apply(view.policy(), (AccessEvent) event, meta));
      // VolumeRecordFold applies DATA (about local volumes); the others change no state.
      case DATA, REQUEST, REFUSAL, EXEC, TERM -> view.withIndex(logged.index());
    };
  }

  private static SwarmView applyHistory(SwarmView view, LoggedEvent logged, HistoryEvent event) {
    return event instanceof StateRecorded
        ? view.withIndex(logged.index())
        : view.shared()
            .deployments()
            .withoutEndedUpTo(event.index())
            .putInView(view, logged)
            .withHorizon(logged.index(), view.horizon().after(event));
  }

  private static SwarmView applyCluster(SwarmView view, long index, ClusterEvent event, Meta meta) {
    Cluster after = CLUSTER.apply(valueOf(view.cluster()), event, meta);
    boolean changesDesired =
        switch (event) {
          case ClusterEvent.SwarmInitialized e -> true;
          case ClusterEvent.SwarmUpdated e -> true;
          case ClusterEvent.JoinTokensRotated e -> true;
          case ClusterEvent.UnlockKeyChanged e -> true;
          case ClusterEvent.RootRotationStarted e -> true;
          case ClusterEvent.RootRotationFinished e -> false;
          case ClusterEvent.RootKept e -> true; // keeps the root CA
          case ClusterEvent.JoinPassIssued e -> false; // an expiring join token
          case ClusterEvent.JoinPassUsed e -> false;
          case ClusterEvent.JoinPassRevoked e -> false;
          case ClusterEvent.UpgradeFinished e -> false;
          case ClusterEvent.DefaultsAdopted e -> true;
        };
    return view.withCluster(versioned(view.cluster(), after, index, changesDesired));
  }

  private static SwarmView applyNode(
      SwarmView view, LoggedEvent logged, NodeEvent event, Meta meta) {
    NodeId id = new NodeId(logged.id());
    Versioned<Node> before = view.nodes().get(id);
    Node after = new NodeDecider(id.value()).apply(valueOf(before), event, meta);
    boolean changesDesired = event instanceof NodeEvent.NodeUpdated;
    return after.removed()
        ? view.withNodes(
            logged.index(),
            view.nodes().minus(id),
            recordRemoval(view, logged, view.tasksByNode().containsKey(id)),
            view.removedNodes().with(id, logged.index()))
        : view.withNodes(
            logged.index(),
            view.nodes().plus(id, versioned(before, after, logged.index(), changesDesired)),
            view.removals(),
            view.removedNodes());
  }

  /**
   * Records in the swarm which release's default behaviour the leader applies, as that release's
   * storage format number. A leader before Skep 0.5.0 applies its own, whatever the swarm's format.
   */
  private static SwarmView recordLeaderDefaults(SwarmView view, LoggedEvent logged) {
    Versioned<Cluster> cluster = view.cluster();
    Node node = valueOf(view.nodes().get(new NodeId(logged.id())));
    ManagerStatus status = node == null ? null : node.managerStatus();
    if (cluster == null
        || node == null
        || status == null
        || !status.leader()
        || view.supports(Feature.ADOPTED_DEFAULTS)
        || node.release().supports(Feature.ADOPTED_DEFAULTS)) {
      return view;
    }
    Cluster next =
        cluster.value().withDefaults(Math.max(view.storageFormat(), node.release().format()));
    return next.defaults() == cluster.value().defaults()
        ? view
        : view.withCluster(cluster.withClockShift(next, 0)).withIndex(logged.index());
  }

  /** Gives a new node its routing mesh number; releases a removed node's number and addresses. */
  private static SwarmView updateNodeNumbers(SwarmView view, LoggedEvent logged) {
    NodeId id = new NodeId(logged.id());
    NodeNumbers numbers = view.shared().nodeNumbers();
    return switch ((NodeEvent) logged.recorded().event()) {
      case NodeEvent.NodeJoined joined ->
          view.withShared(logged.index(), view.shared().withNodeNumbers(numbers.with(id)));
      case NodeEvent.NodeRemoved removed ->
          view.withShared(
              logged.index(),
              SharedFold.withoutNode(
                      view.shared(), id, logged.index(), logged.recorded().meta().time())
                  .withNodeNumbers(numbers.without(id)));
      default -> view;
    };
  }

  private static SwarmView applyService(
      SwarmView view, LoggedEvent logged, ServiceEvent event, Meta meta) {
    ServiceId id = new ServiceId(logged.id());
    Versioned<Service> before = view.services().get(id);
    Service oldService = valueOf(before);
    Service after =
        OlderSchedules.markIfAmbiguous( // marks cron schedules of old leaders
            view, oldService, new ServiceDecider(id.value()).apply(oldService, event, meta));
    if (after.removed()) {
      return view.withServices(
          logged.index(),
          view.services().minus(id),
          view.serviceNames().minus(after.name()),
          view.restarts().minus(id),
          recordRemoval(view, logged, view.tasksByService().containsKey(id)));
    }
    boolean changesDesired = !(event instanceof ServiceEvent.UpdateStatusChanged);
    return view.withServices(
        logged.index(),
        view.services().plus(id, versioned(before, after, logged.index(), changesDesired)),
        before == null ? view.serviceNames().plus(after.name(), id) : view.serviceNames(),
        view.restarts(),
        view.removals());
  }

  /** Sets the service's addresses to those in the event, or derives them from its current spec. */
  private static SwarmView updateServiceAddresses(SwarmView view, LoggedEvent logged) {
    ServiceId id = new ServiceId(logged.id());
    Instant now = logged.recorded().meta().time();
    ServiceAddresses allocated = ((ServiceEvent) logged.recorded().event()).addresses();
    AddressAllocations before = view.shared().addresses();
    AddressAllocations next =
        allocated == null
            ? before.withDerivedAddresses(id, valueOf(view.services().get(id)), view.shared(), now)
            : before.with(id, allocated, now);
    // A task may use a virtual IP as its own address, which then stays allocated for the task.
    List<AllocatedAddress> heldByTasks =
        before.of(id).stream()
            .flatMap(previous -> previous.virtualIps().stream())
            .filter(vip -> allocated == null || !allocated.virtualIps().contains(vip))
            .filter(vip -> new SlotAddresses(view).isHeldByTask(id, vip))
            .toList();
    next = heldByTasks.isEmpty() ? next : next.with(List.of(), heldByTasks, now);
    return view.withShared(logged.index(), view.shared().withAddresses(next));
  }

  /** Remembers the event that removed a service or node, if that still has tasks to stop. */
  private static PMap<String, Long> recordRemoval(
      SwarmView view, LoggedEvent logged, boolean hasTasks) {
    return hasTasks
        ? view.removals().plus(logged.persistenceId(), logged.index())
        : view.removals();
  }

  /** Updates the allocations to the addresses that the task holds after the event. */
  private static SwarmView updateTaskAddresses(
      SwarmView before, SwarmView after, LoggedEvent logged) {
    TaskId id = new TaskId(logged.id());
    Task taskBefore = valueOf(before.tasks().get(id));
    Task taskAfter = valueOf(after.tasks().get(id));
    if (heldAddresses(taskBefore).equals(heldAddresses(taskAfter))) {
      return after;
    }
    // Under Compose semantics, the next task of the slot (replica) may still hold the address.
    List<AllocatedAddress> released =
        taskBefore == null || !ComposeService.hasComposeBehaviour(taskBefore.spec())
            ? heldAddresses(taskBefore)
            : heldAddresses(taskBefore).stream()
                .filter(it -> !new SlotAddresses(after).isHeld(taskBefore.serviceId(), it))
                .toList();
    AddressAllocations next =
        after
            .shared()
            .addresses()
            .with(released, heldAddresses(taskAfter), logged.recorded().meta().time());
    return after.withShared(logged.index(), after.shared().withAddresses(next));
  }

  private static List<AllocatedAddress> heldAddresses(@Nullable Task task) {
    return task == null ? List.of() : task.heldAddresses();
  }

  private static SwarmView applyTask(
      SwarmView view, LoggedEvent logged, TaskEvent event, Meta meta) {
    TaskId id = new TaskId(logged.id());
    Versioned<Task> before = view.tasks().get(id);
    Task oldTask = valueOf(before);
    Task after =
        new TaskDecider(id.value())
            .apply(
                oldTask,
                event instanceof TaskEvent.TaskCreated creation
                    ? deduplicate(view, creation)
                    : event,
                meta);
    boolean gone = after.removed();
    boolean changesDesired = !(event instanceof TaskEvent.TaskStatusChanged);
    ServiceId oldService = oldTask == null ? null : oldTask.serviceId();
    NodeId oldNode = oldTask == null ? null : oldTask.nodeId();
    PMap<ServiceId, PSet<TaskId>> byService =
        MemberIndex.move(view.tasksByService(), id, oldService, gone ? null : after.serviceId());
    PMap<NodeId, PSet<TaskId>> byNode =
        MemberIndex.move(view.tasksByNode(), id, oldNode, gone ? null : after.nodeId());
    return view.withTasks(
        logged.index(),
        gone
            ? view.tasks().minus(id)
            : view.tasks().plus(id, versioned(before, after, logged.index(), changesDesired)),
        byService,
        byNode,
        event instanceof TaskEvent.TaskCreated created
            ? recordRestart(view, created, meta)
            : view.restarts(),
        gone ? pruneRemovals(view.removals(), after, byService, byNode) : view.removals());
  }

  /** Returns an equal event that shares its service's objects, so that tasks hold no copies. */
  private static TaskEvent deduplicate(SwarmView view, TaskEvent.TaskCreated e) {
    Service service = valueOf(view.services().get(e.serviceId()));
    return service == null
        ? e
        : new TaskEvent.TaskCreated(
            sharedIfEqual(e.serviceId(), view.serviceNames().get(service.name())),
            sharedIfEqual(e.serviceName(), service.name()),
            e.serviceLabels(),
            e.slot(),
            e.nodeId(),
            e.revision(),
            sharedIfEqual(e.spec(), service.spec().taskTemplate()),
            e.endpoint(),
            e.desired(),
            e.notBefore(),
            e.replaces());
  }

  private static <T> T sharedIfEqual(T own, @Nullable T shared) {
    return shared != null && shared.equals(own) ? shared : own;
  }

  /** Drops the removal entries of a removed task's service and node if they have no tasks left. */
  private static PMap<String, Long> pruneRemovals(
      PMap<String, Long> removals,
      Task gone,
      PMap<ServiceId, PSet<TaskId>> byService,
      PMap<NodeId, PSet<TaskId>> byNode) {
    PMap<String, Long> left =
        byService.containsKey(gone.serviceId())
            ? removals
            : removals.minus(EntityKind.SERVICE.persistenceId(gone.serviceId().value()));
    NodeId node = gone.nodeId();
    return node == null || byNode.containsKey(node)
        ? left
        : left.minus(EntityKind.NODE.persistenceId(node.value()));
  }

  /** Counts a restart. Skips removed services, because their history would never be deleted. */
  private static PMap<ServiceId, PMap<Slot, RestartHistory>> recordRestart(
      SwarmView view, TaskEvent.TaskCreated created, Meta meta) {
    ServiceId service = created.serviceId();
    if (!isAttempt(view, created.replaces()) || !view.services().containsKey(service)) {
      return view.restarts();
    }
    Slot slot = Slot.of(created);
    PMap<Slot, RestartHistory> slots =
        view.restarts().getOrDefault(service, HashTreePMap.<Slot, RestartHistory>empty());
    RestartHistory before = slots.get(slot);
    RestartHistory counted =
        before != null && before.revision() == created.revision()
            ? before
            : RestartHistory.of(created.revision());
    long maxRestarts =
        Math.max(RestartHistory.MAX_RESTARTS, RestartPolicy.of(created.spec()).attemptLimit());
    RestartHistory after = counted.with(meta.time(), maxRestarts);
    return view.restarts().plus(service, slots.plus(slot, after));
  }

  /** Whether replacing a task is a restart attempt: not if it was interrupted or lost its node. */
  private static boolean isAttempt(SwarmView view, @Nullable TaskId replaced) {
    Versioned<Task> before = replaced == null ? null : view.tasks().get(replaced);
    return replaced != null && (before == null || before.value().countsAsAttempt());
  }

  private static <T> @Nullable T valueOf(@Nullable Versioned<T> entry) {
    return entry == null ? null : entry.value();
  }

  private static <T> Versioned<T> versioned(
      @Nullable Versioned<T> before, T after, long index, boolean changesDesired) {
    return before == null
        ? Versioned.created(after, index)
        : before.with(after, index, changesDesired);
  }
}
