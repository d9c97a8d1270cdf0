package io.skep.state;

import io.skep.entity.access.Policy;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ConfigId;
import io.skep.model.Default;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.Feature;
import io.skep.model.Immutable;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.Maintenance;
import io.skep.model.spec.swarm.SwarmSpec;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * The immutable state of the swarm after the event with this {@link #index}. Does not contain
 * removed objects.
 *
 * @param removals for each removed service or node that still has tasks, the index of the removal
 *     event, by persistence ID; the commands that stop those tasks cite it as their cause
 * @param removedNodes removed nodes, whose certificates may still be valid
 * @param shared secrets, configs, networks, volumes and the other objects
 * @param horizon the point in the log from which the history is complete
 * @param policy the access control policy
 * @param clockOffset the sum of the leaders' wall clock jumps so far, in milliseconds
 */
public record SwarmView(
    long index,
    @Nullable Versioned<Cluster> cluster,
    PMap<NodeId, Versioned<Node>> nodes,
    PMap<ServiceId, Versioned<Service>> services,
    PMap<TaskId, Versioned<Task>> tasks,
    PMap<String, ServiceId> serviceNames,
    PMap<ServiceId, PSet<TaskId>> tasksByService,
    PMap<NodeId, PSet<TaskId>> tasksByNode,
    PMap<ServiceId, PMap<Slot, RestartHistory>> restarts,
    PMap<String, Long> removals,
    RemovedNodes removedNodes,
    SharedObjects shared,
    Horizon horizon,
    Policy policy,
    long clockOffset) {
  public static SwarmView empty() {
    return new SwarmView(
        0,
        null,
        HashTreePMap.empty(),
        HashTreePMap.empty(),
        HashTreePMap.empty(),
        HashTreePMap.empty(),
        HashTreePMap.empty(),
        HashTreePMap.empty(),
        HashTreePMap.empty(),
        HashTreePMap.empty(),
        RemovedNodes.NONE,
        SharedObjects.NONE,
        Horizon.NONE,
        Policy.NONE,
        0);
  }

  public Optional<Versioned<Service>> service(ServiceId id) {
    return Optional.ofNullable(services.get(id));
  }

  public Optional<Versioned<Task>> task(TaskId id) {
    return Optional.ofNullable(tasks.get(id));
  }

  public Optional<Versioned<Node>> node(NodeId id) {
    return Optional.ofNullable(nodes.get(id));
  }

  public Optional<ServiceId> serviceNamed(String name) {
    return Optional.ofNullable(serviceNames.get(name));
  }

  /** Returns the task IDs of a service, even of a removed one, in no particular order. */
  public Set<TaskId> tasksOf(ServiceId id) {
    return tasksByService.getOrDefault(id, HashTreePSet.empty());
  }

  public Set<TaskId> tasksOn(NodeId id) {
    return tasksByNode.getOrDefault(id, HashTreePSet.empty());
  }

  /** Returns a slot's restarts in the newest revision that had any; empty for a removed service. */
  public Optional<RestartHistory> restartsOf(Slot slot) {
    return Optional.ofNullable(restarts.get(slot.service())).map(slots -> slots.get(slot));
  }

  /** Returns the index of the event that removed a service or node; empty if no tasks remain. */
  public OptionalLong removalIndex(String kind, String id) {
    Long index = removals.get(kind + "|" + id);
    return index == null ? OptionalLong.empty() : OptionalLong.of(index);
  }

  /** Returns the view after one more event. Indexes may skip the journal's internal events. */
  public SwarmView apply(LoggedEvent event) {
    return ViewFold.apply(this, event);
  }

  public SwarmView applyAll(Iterable<LoggedEvent> events) {
    SwarmView view = this;
    for (LoggedEvent event : events) {
      view = view.apply(event);
    }
    return view;
  }

  /**
   * Whether this object is gone, so that later views do not need its events. Never true for nodes,
   * whose routing mesh numbers depend on all earlier nodes, nor for records of refused commands,
   * which have their own retention.
   */
  public boolean isGone(String persistenceId) {
    String id = persistenceId.substring(persistenceId.indexOf('|') + 1);
    return switch (EntityKind.of(persistenceId)) {
      case SERVICE -> !services.containsKey(new ServiceId(id));
      case TASK -> !tasks.containsKey(new TaskId(id));
      case SECRET -> !shared.secrets().containsKey(new SecretId(id));
      case CONFIG -> !shared.configs().containsKey(new ConfigId(id));
      case NETWORK -> !shared.networks().containsKey(new NetworkId(id));
      case VOLUME -> !shared.volumes().all().containsKey(new VolumeId(id));
      case DEPLOYMENT -> !shared.deployments().underWay().containsKey(new DeploymentId(id));
      case DATA, REQUEST -> true; // events about local volumes, and requests with idempotency keys
      case SWARM, NODE, SUBSCRIPTION, MOVE, REFUSAL, ACCESS, EXEC, HISTORY, TERM -> false;
    };
  }

  SwarmView withIndex(long newIndex) {
    return new SwarmView(
        newIndex,
        cluster,
        nodes,
        services,
        tasks,
        serviceNames,
        tasksByService,
        tasksByNode,
        restarts,
        removals,
        removedNodes,
        shared,
        horizon,
        policy,
        clockOffset);
  }

  SwarmView withCluster(Versioned<Cluster> next) {
    return new SwarmView(
        next.index(),
        next,
        nodes,
        services,
        tasks,
        serviceNames,
        tasksByService,
        tasksByNode,
        restarts,
        removals,
        removedNodes,
        shared,
        horizon,
        policy,
        clockOffset);
  }

  SwarmView withShared(long newIndex, SharedObjects next) {
    return new SwarmView(
        newIndex,
        cluster,
        nodes,
        services,
        tasks,
        serviceNames,
        tasksByService,
        tasksByNode,
        restarts,
        removals,
        removedNodes,
        next,
        horizon,
        policy,
        clockOffset);
  }

  SwarmView withNodes(
      long newIndex,
      PMap<NodeId, Versioned<Node>> next,
      PMap<String, Long> nextRemovals,
      RemovedNodes nextRemoved) {
    return new SwarmView(
        newIndex,
        cluster,
        next,
        services,
        tasks,
        serviceNames,
        tasksByService,
        tasksByNode,
        restarts,
        nextRemovals,
        nextRemoved,
        shared,
        horizon,
        policy,
        clockOffset);
  }

  SwarmView withServices(
      long newIndex,
      PMap<ServiceId, Versioned<Service>> next,
      PMap<String, ServiceId> names,
      PMap<ServiceId, PMap<Slot, RestartHistory>> nextRestarts,
      PMap<String, Long> nextRemovals) {
    return new SwarmView(
        newIndex,
        cluster,
        nodes,
        next,
        tasks,
        names,
        tasksByService,
        tasksByNode,
        nextRestarts,
        nextRemovals,
        removedNodes,
        shared,
        horizon,
        policy,
        clockOffset);
  }

  SwarmView withTasks(
      long newIndex,
      PMap<TaskId, Versioned<Task>> next,
      PMap<ServiceId, PSet<TaskId>> byService,
      PMap<NodeId, PSet<TaskId>> byNode,
      PMap<ServiceId, PMap<Slot, RestartHistory>> nextRestarts,
      PMap<String, Long> nextRemovals) {
    return new SwarmView(
        newIndex,
        cluster,
        nodes,
        services,
        next,
        serviceNames,
        byService,
        byNode,
        nextRestarts,
        nextRemovals,
        removedNodes,
        shared,
        horizon,
        policy,
        clockOffset);
  }

  /** Restores the state that came from events that retention has erased, completing the view. */
  SwarmView withDerived(
      PMap<ServiceId, PMap<Slot, RestartHistory>> nextRestarts,
      PMap<String, Long> nextRemovals,
      SharedObjects next) {
    return new SwarmView(
        index,
        cluster,
        nodes,
        services,
        tasks,
        serviceNames,
        tasksByService,
        tasksByNode,
        nextRestarts,
        nextRemovals,
        removedNodes,
        next,
        horizon.withAhead(false),
        policy,
        clockOffset);
  }

  SwarmView withPolicy(long newIndex, Policy next) {
    return new SwarmView(
        newIndex,
        cluster,
        nodes,
        services,
        tasks,
        serviceNames,
        tasksByService,
        tasksByNode,
        restarts,
        removals,
        removedNodes,
        shared,
        horizon,
        next,
        clockOffset);
  }

  SwarmView withHorizon(long newIndex, Horizon next) {
    return new SwarmView(
        newIndex,
        cluster,
        nodes,
        services,
        tasks,
        serviceNames,
        tasksByService,
        tasksByNode,
        restarts,
        removals,
        removedNodes,
        shared,
        next,
        policy,
        clockOffset);
  }

  public Map<TaskId, Versioned<Task>> allTasks() {
    return tasks;
  }

  /** If restored as a separate swarm, the index of the last event shared with the old; else 0. */
  public long forkIndex() {
    return cluster == null ? 0 : cluster.value().forkIndex();
  }

  /** Returns the storage format version in which events may be written. */
  public int storageFormat() {
    return cluster == null ? Release.V0_1.format() : cluster.value().format();
  }

  public boolean supports(Feature feature) {
    return feature.existsInFormat(storageFormat());
  }

  /** Returns the swarm's default for when a slot may leave the node that has its local volumes. */
  public DataPolicy defaultDataPolicy() {
    SwarmSpec spec = cluster == null ? null : cluster.value().spec();
    return spec == null || !supports(Feature.DEFAULT_DATA_POLICY)
        ? DataPolicy.DEFAULT
        : DataPolicy.ofSwarm(spec.labels());
  }

  /**
   * Returns when the slots of a service may leave the node that has their local volumes. If the
   * volumes have a backup, the default is never, because a restore is better than starting empty.
   */
  public DataPolicy dataPolicy(ServiceSpec spec) {
    DataPolicy fallback =
        new VolumeBackups(new LocalData(this)).hasBackup(String.valueOf(spec.name()))
            ? new DataPolicy.Never()
            : defaultDataPolicy();
    return hasAdopted(Default.COMPOSE_WAITS) // with it, Compose services default to Never
        ? DataPolicy.of(spec, fallback)
        : DataPolicy.declared(spec).orElse(fallback);
  }

  /** Like the above, but no timeout ({@code After}) applies while the node is in maintenance. */
  public DataPolicy dataPolicy(ServiceSpec spec, NodeId dataNode) {
    DataPolicy policy = dataPolicy(spec);
    return policy instanceof DataPolicy.After && isUnderMaintenance(dataNode)
        ? new DataPolicy.Never()
        : policy;
  }

  public boolean isUnderMaintenance(@Nullable NodeId id) {
    return id != null
        && node(id).filter(it -> Maintenance.isEnabled(it.value().spec())).isPresent();
  }

  /** Whether new overlay networks are encrypted unless their spec says otherwise. */
  public boolean encryptsByDefault() {
    SwarmSpec spec = cluster == null ? null : cluster.value().spec();
    return spec != null
        && supports(Feature.DEFAULT_ENCRYPTION)
        && "true".equals(Immutable.sortedOrEmpty(spec.labels()).get(NetworkSpec.ENCRYPTED_LABEL));
  }

  /** Returns the release whose default behavior the swarm uses, identified by its format number. */
  public int defaultsVersion() {
    return cluster == null ? Release.CURRENT.format() : cluster.value().defaults();
  }

  /** Whether the swarm has adopted a default behavior that a release changed. */
  public boolean hasAdopted(Default changedDefault) {
    return changedDefault.isAdoptedIn(defaultsVersion());
  }

  /** Whether new tasks start first. ONE_WRITER prevents it for volumes that must not be shared. */
  public boolean startsFirst(Service service) {
    return service.startsFirst()
        && !(hasAdopted(Default.ONE_WRITER) && service.forbidsTwoWriters());
  }
}
