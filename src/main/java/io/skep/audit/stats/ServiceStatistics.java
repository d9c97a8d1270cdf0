package io.skep.audit.stats;

import io.skep.entity.node.Node;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.node.NodeState;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.journal.StoredEvent;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.Availability;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes weekly availability statistics of services in one pass over the events of a period.
 * Holds only the current services, tasks and nodes in memory, and the sums.
 *
 * <p>A task counts as running as in {@code docker service ls}: it runs, is "wanted" (its desired
 * state is to run), and its node is not down. A global service should run on each node that is not
 * down, where it has a task that nobody stopped.
 */
public final class ServiceStatistics {
  private final WeeklyTallies weeklySums;
  private final Optional<String> serviceFilter;
  private final Predicate<ServiceSpec> visible;
  private final Map<String, TrackedService> services = new HashMap<>();
  private final Map<String, TrackedTask> tasks = new HashMap<>();
  private final Map<NodeId, TrackedNode> nodes = new HashMap<>();

  /**
   * Begins a period.
   *
   * @param before the swarm's state at the period's start, or somewhat earlier
   * @param gaps time ranges that the log does not cover, which do not count
   * @param service the name or ID of the only service to include; empty for all
   * @param visible a service counts only while its spec passes this test of the client's access
   */
  public ServiceStatistics(
      SwarmView before,
      Period period,
      List<Period> gaps,
      Optional<String> service,
      Predicate<ServiceSpec> visible) {
    this.visible = visible;
    this.weeklySums = new WeeklyTallies(period, gaps);
    this.serviceFilter = service;
    before.nodes().forEach((id, node) -> nodes.put(id, toTrackedNode(node.value())));
    before.services().forEach((id, tracked) -> track(id, tracked.value()));
    before.tasks().entrySet().stream()
        .sorted(Comparator.comparingLong(task -> task.getValue().createdIndex()))
        .forEach(task -> track(task.getKey(), task.getValue()));
    // Tasks that are already missing count as a failure from before the period.
    services.values().forEach(tracked -> tracked.onCountsChanged(weeklySums.start() - 1, true));
  }

  private static TrackedNode toTrackedNode(Node node) {
    return new TrackedNode(node.isDown(), node.isDrained());
  }

  private void track(ServiceId id, Service service) {
    if (isIncluded(id.value(), service.spec())) {
      TrackedService tracked = new TrackedService(service.spec(), weeklySums, visible);
      tracked.onUpdateStatus(service.updateStatus(), weeklySums.start() - 1);
      services.put(id.value(), tracked);
    }
  }

  private void track(TaskId id, Versioned<Task> task) {
    TrackedService service = services.get(task.value().serviceId().value());
    if (service != null) {
      add(id.value(), TrackedTask.of(service, task.value()));
    }
  }

  private boolean isIncluded(String id, ServiceSpec spec) {
    return serviceFilter.filter(name -> !name.equals(id) && !name.equals(spec.name())).isEmpty();
  }

  /** Whether the event may affect the statistics. Others need not be read from the log. */
  public boolean isRelevant(StoredEvent event) {
    return switch (EntityKind.of(event.persistenceId())) {
      case NODE -> true;
      case SERVICE -> event.sequenceNr() == 1 || services.containsKey(idOf(event)); // 1: creation
      case TASK -> event.sequenceNr() == 1 || tasks.containsKey(idOf(event));
      case SWARM,
          SECRET,
          CONFIG,
          NETWORK,
          VOLUME,
          SUBSCRIPTION,
          DEPLOYMENT,
          MOVE,
          DATA,
          REQUEST,
          REFUSAL,
          ACCESS,
          EXEC,
          HISTORY,
          TERM ->
          false;
    };
  }

  private static String idOf(StoredEvent event) {
    return event.persistenceId().substring(event.persistenceId().indexOf('|') + 1);
  }

  public void apply(LoggedEvent logged) {
    long time = logged.recorded().meta().time().toEpochMilli();
    switch (logged.recorded().event()) {
      case NodeEvent event -> onNodeEvent(new NodeId(logged.id()), event, time);
      case ServiceEvent event -> onServiceEvent(logged.id(), event, time);
      case TaskEvent event -> onTaskEvent(logged.id(), event, time);
      default -> {}
    }
  }

  public List<ServiceWeek> finish() {
    services.values().forEach(TrackedService::finish);
    return weeklySums.results();
  }

  private void onNodeEvent(NodeId id, NodeEvent event, long time) {
    TrackedNode before = nodes.get(id);
    TrackedNode after =
        switch (event) {
          case NodeEvent.NodeJoined joined ->
              new TrackedNode(
                  NodeState.DOWN.is(joined.status().state()),
                  Availability.DRAIN.is(joined.spec().availability()));
          case NodeEvent.NodeStatusChanged changed when before != null ->
              new TrackedNode(NodeState.DOWN.is(changed.status().state()), before.isDrained());
          case NodeEvent.NodeUpdated updated when before != null ->
              new TrackedNode(
                  before.isDown(), Availability.DRAIN.is(updated.spec().availability()));
          case NodeEvent.NodeRemoved removed -> null;
          default -> before;
        };
    if (Objects.equals(before, after)) {
      return;
    }
    if (after == null) {
      nodes.remove(id);
    } else {
      nodes.put(id, after);
    }
    boolean lost = after == null || after.isDown();
    Set<TrackedService> failing = new HashSet<>();
    Set<TrackedService> changed = new HashSet<>();
    for (TrackedTask task : tasks.values()) {
      if (id.equals(task.node)) {
        if (lost && task.desired.isWanted()) {
          failing.add(task.service);
        }
        recount(task);
        changed.add(task.service);
      }
    }
    changed.forEach(service -> service.onCountsChanged(time, failing.contains(service)));
  }

  private void onServiceEvent(String id, ServiceEvent event, long time) {
    if (event instanceof ServiceEvent.ServiceCreated created && isIncluded(id, created.spec())) {
      services.put(id, new TrackedService(created.spec(), weeklySums, visible));
    }
    TrackedService service = services.get(id);
    if (service == null) {
      return;
    }
    switch (event) {
      case ServiceEvent.ServiceCreated created -> {}
      // A NOTE changes no spec: it records credentials or the replicas that a user asked for.
      case ServiceEvent.ServiceUpdated note
          when note.minor() == ServiceEvent.ServiceUpdated.Minor.NOTE -> {}
      case ServiceEvent.ServiceUpdated updated -> {
        service.setSpec(updated.spec());
        service.onUpdateStatus(null, time);
      }
      case ServiceEvent.ServiceRolledBack rolledBack -> {
        service.setSpec(rolledBack.spec());
        service.onUpdateStatus(rolledBack.status(), time);
      }
      case ServiceEvent.CanariesPromoted promoted ->
          service.onUpdateStatus(promoted.status(), time);
      case ServiceEvent.UpdateStatusChanged changed ->
          service.onUpdateStatus(changed.status(), time);
      case ServiceEvent.ServiceRemoved removed -> {
        service.markRemoved();
        services.remove(id);
      }
    }
    service.onCountsChanged(time, false);
  }

  private void onTaskEvent(String id, TaskEvent event, long time) {
    if (event instanceof TaskEvent.TaskCreated created) {
      create(id, created, time);
      return;
    }
    TrackedTask task = tasks.get(id);
    if (task == null) {
      return;
    }
    boolean failure = false;
    switch (event) {
      case TaskEvent.TaskCreated created -> {}
      case TaskEvent.TaskAssigned assigned -> {
        task.node = assigned.nodeId();
        task.observe(assigned.status());
      }
      case TaskEvent.TaskStatusChanged changed -> {
        task.observe(changed.status());
        failure = task.desired.isWanted() && task.hasFailed();
        if (task.hasCompletedPeriodicRun()) {
          // A scheduled run that completes is a recovery, as such tasks may never all run at once.
          task.service.markRecovered(time);
        }
      }
      case TaskEvent.TaskDesired desired -> task.desired = desired.desired();
      case TaskEvent.TaskRemoved removed -> {
        tasks.remove(id);
        task.service.removeTask(task);
        task.service.onCountsChanged(time, false);
        return;
      }
    }
    recount(task);
    task.service.onCountsChanged(time, failure);
  }

  private void create(String id, TaskEvent.TaskCreated created, long time) {
    TrackedService service = services.get(created.serviceId().value());
    if (service == null) {
      return;
    }
    if (created.replaces() != null && isRestart(tasks.get(created.replaces().value()))) {
      service.countRestart(time);
    }
    add(id, TrackedTask.of(service, created));
    service.onCountsChanged(time, false);
  }

  /** Whether the replaced task failed or lost its node; true if it is null (removed since). */
  private boolean isRestart(@Nullable TrackedTask replaced) {
    return replaced == null
        || replaced.hasFailed()
        || (replaced.node != null && isLost(nodes.get(replaced.node)));
  }

  private static boolean isLost(@Nullable TrackedNode node) {
    return node == null || node.isDown();
  }

  private void add(String id, TrackedTask task) {
    tasks.put(id, task);
    task.service.addTask(task);
    recount(task);
  }

  private void recount(TrackedTask task) {
    TrackedNode node = task.node == null ? null : nodes.get(task.node);
    // whether it counts as running, and as desired
    task.service.setCounts(task, task.computeCounts(node));
  }
}
