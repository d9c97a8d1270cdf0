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
 * The state of the swarm after the event with this {@link #index}. Immutable. Does not contain
 * removed objects.
 *
 * @param removals the event that removed a service or node which still has tasks, by persistence
 *     id; it is the cause of the commands that stop these tasks
 * @param removedNodes removed nodes, whose certificates may still be valid
 * @param shared secrets, configs and networks
 * @param horizon from when on the history is complete
 * @param clockOffset identifies the clock by which delays are given, see {@link ClockShift}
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
  /** Returns the view before the first event. */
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

  /** Returns the service, if it exists. */
  public Optional<Versioned<Service>> service(ServiceId id) {
    return Optional.ofNullable(services.get(id));
  }

  /** Returns the task, if it exists. */
  public Optional<Versioned<Task>> task(TaskId id) {
    return Optional.ofNullable(tasks.get(id));
  }

  /** Returns the node, if it exists. */
  public Optional<Versioned<Node>> node(NodeId id) {
    return Optional.ofNullable(nodes.get(id));
  }

  /** Returns the service with exactly this name. */
  public Optional<ServiceId> serviceNamed(String name) {
    return Optional.ofNullable(serviceNames.get(name));
  }

  /**
   * Returns the ids of the service's tasks, in no particular order. The service may have been
   * removed.
   */
  public Set<TaskId> tasksOf(ServiceId id) {
    return tasksByService.getOrDefault(id, HashTreePSet.empty());
  }

  /** Returns the ids of the node's tasks, in no particular order. */
  public Set<TaskId> tasksOn(NodeId id) {
    return tasksByNode.getOrDefault(id, HashTreePSet.empty());
  }

  /**
   * Returns the restarts of a slot, for the newest revision that had any; empty for a removed
   * service.
   */
  public Optional<RestartHistory> restartsOf(Slot slot) {
    return Optional.ofNullable(restarts.get(slot.service())).map(slots -> slots.get(slot));
  }

  /** Returns the event that removed this service or node; empty if it has no tasks left. */
  public OptionalLong removalOf(String kind, String id) {
    Long index = removals.get(kind + "|" + id);
    return index == null ? OptionalLong.empty() : OptionalLong.of(index);
  }

  /**
   * Returns the view after one more event. Indexes may have gaps, as the journal also writes events
   * of its own.
   */
  public SwarmView apply(LoggedEvent event) {
    return Fold.apply(this, event);
  }

  /** Returns the view after these events, applied in order. */
  public SwarmView applyAll(Iterable<LoggedEvent> events) {
    SwarmView view = this;
    for (LoggedEvent event : events) {
      view = view.apply(event);
    }
    return view;
  }

  /**
   * Whether this object is gone, so that later views do not need its events. That never applies to
   * nodes, whose numbers follow from all earlier ones, nor to refused commands, which have a
   * retention of their own.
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
      case DATA, REQUEST -> true;
      case SWARM, NODE, SUBSCRIPTION, MOVE, REFUSAL, ACCESS, EXEC, HISTORY, TERM -> false;
    };
  }

  SwarmView at(long now) {
    return new SwarmView(
        now,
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

  SwarmView withShared(long now, SharedObjects next) {
    return new SwarmView(
        now,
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
      long now,
      PMap<NodeId, Versioned<Node>> next,
      PMap<String, Long> nextRemovals,
      RemovedNodes nextRemoved) {
    return new SwarmView(
        now,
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
      long now,
      PMap<ServiceId, Versioned<Service>> next,
      PMap<String, ServiceId> names,
      PMap<ServiceId, PMap<Slot, RestartHistory>> nextRestarts,
      PMap<String, Long> nextRemovals) {
    return new SwarmView(
        now,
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
      long now,
      PMap<TaskId, Versioned<Task>> next,
      PMap<ServiceId, PSet<TaskId>> byService,
      PMap<NodeId, PSet<TaskId>> byNode,
      PMap<ServiceId, PMap<Slot, RestartHistory>> nextRestarts,
      PMap<String, Long> nextRemovals) {
    return new SwarmView(
        now,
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
        horizon.ahead(false),
        policy,
        clockOffset);
  }

  SwarmView withPolicy(long now, Policy next) {
    return new SwarmView(
        now,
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

  SwarmView withHorizon(long now, Horizon next) {
    return new SwarmView(
        now,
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

  /** Returns all tasks by id. */
  public Map<TaskId, Versioned<Task>> allTasks() {
    return tasks;
  }

  /** See {@link Cluster#separatedAfter}. */
  public long separatedAfter() {
    return cluster == null ? 0 : cluster.value().separatedAfter();
  }

  /** The format of the events that may be written, see {@link Release#format}. */
  public int format() {
    return cluster == null ? Release.FIRST.format() : cluster.value().format();
  }

  /** Whether the swarm's format has this feature. */
  public boolean allows(Feature feature) {
    return feature.isIn(format());
  }

  /** Returns the policy of services that have none of their own, by the swarm's label. */
  public DataPolicy defaultDataPolicy() {
    SwarmSpec spec = cluster == null ? null : cluster.value().spec();
    return spec == null || !allows(Feature.DEFAULT_DATA_POLICY)
        ? DataPolicy.DEFAULT
        : DataPolicy.ofSwarm(spec.labels());
  }

  /**
   * Returns when the slots of a service may leave their data in this swarm. A service whose volumes
   * have a backup waits by default, as a restore is better than a start on an empty volume.
   */
  public DataPolicy dataPolicy(ServiceSpec spec) {
    DataPolicy usual =
        new VolumeBackups(new LocalData(this)).hasBackup(String.valueOf(spec.name()))
            ? new DataPolicy.Never()
            : defaultDataPolicy();
    return has(Default.COMPOSE_WAITS)
        ? DataPolicy.of(spec, usual)
        : DataPolicy.declared(spec).orElse(usual);
  }

  /** The same for a slot whose data are on this node, which may be under {@link Maintenance}. */
  public DataPolicy dataPolicy(ServiceSpec spec, NodeId home) {
    DataPolicy policy = dataPolicy(spec);
    return policy instanceof DataPolicy.After && isUnderMaintenance(home)
        ? new DataPolicy.Never()
        : policy;
  }

  public boolean isUnderMaintenance(@Nullable NodeId id) {
    return id != null && node(id).filter(it -> Maintenance.isOn(it.value().spec())).isPresent();
  }

  /** Whether new overlay networks are encrypted unless they say otherwise. */
  public boolean encryptsByDefault() {
    SwarmSpec spec = cluster == null ? null : cluster.value().spec();
    return spec != null
        && allows(Feature.DEFAULT_ENCRYPTION)
        && "true".equals(Immutable.sortedOrEmpty(spec.labels()).get(NetworkSpec.ENCRYPTED_LABEL));
  }

  /** Returns the format of the release whose defaults the swarm has. */
  public int defaults() {
    return cluster == null ? Release.CURRENT.format() : cluster.value().defaults();
  }

  /** Whether the swarm has this changed default. */
  public boolean has(Default changed) {
    return changed.isIn(defaults());
  }

  /** Whether an update or rollback of the service starts a new task before it stops the old one. */
  public boolean startsFirst(Service service) {
    return service.asksToStartFirst() && !(has(Default.ONE_WRITER) && service.hasOneWriter());
  }
}
