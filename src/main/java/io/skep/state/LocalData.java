package io.skep.state;

import io.skep.entity.move.MoveSpec;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.DataHost;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.SlotData;
import io.skep.model.data.CopyState;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/**
 * Queries on the local volumes of services: where the data are, and which services need them.
 *
 * <p>A {@link VolumeRecord} describes one volume on one host, and its <i>users</i> ({@link
 * SlotUse}) are the service slots (replicas) that have mounted it; a user's <i>source</i> is the
 * volume's name in the spec. A slot's <i>home</i> is the node that should have its data. The volume
 * there is the slot's <i>current copy</i>; those on other nodes are <i>old copies</i>. A home is
 * <i>named</i> if a label declares it and no task has used it yet. A {@link DataPolicy} says when a
 * slot may start without its data.
 */
public record LocalData(SwarmView view) {
  /** The service ID of a user rebuilt from a home, which stores only the service's name. */
  public static final ServiceId UNKNOWN_SERVICE = new ServiceId("unknown");

  public VolumeUserQueries users() {
    return new VolumeUserQueries(this);
  }

  public RetainedVolumes retainedVolumes() {
    return new RetainedVolumes(this);
  }

  public List<VolumeRecord> all() {
    return view.shared().localVolumes().all();
  }

  public List<VolumeRecord> recordsOf(String service) {
    return view.shared().localVolumes().of(service);
  }

  public List<VolumeRecord> recordsNamed(String name) {
    return view.shared().localVolumes().named(name).values().stream()
        .sorted(Comparator.comparing(record -> record.host().id()))
        .toList();
  }

  /** Returns the record of a volume on a node, even if the host has rejoined with a new ID. */
  public Optional<VolumeRecord> find(NodeId node, String name) {
    PMap<NodeId, VolumeRecord> recordsByNode = view.shared().localVolumes().named(name);
    if (recordsByNode.containsKey(node) || view.node(node).isEmpty()) {
      return Optional.ofNullable(recordsByNode.get(node));
    }
    DataHost host = host(node);
    return recordsByNode.values().stream()
        .filter(each -> each.host().hostname().equals(host.hostname()))
        .filter(each -> currentNode(each.host()).equals(node))
        .max(Comparator.comparingLong(VolumeRecord::version));
  }

  /** Returns the host's current node ID, which differs from the recorded one if it has rejoined. */
  public NodeId currentNode(DataHost host) {
    return currentNode(
        host.id(),
        other ->
            other.hostname().equals(host.hostname()) && other.address().equals(host.address()));
  }

  /** Returns the current node ID of a home. A home set by a label is matched by host name only. */
  public NodeId currentNode(SlotData.Home home) {
    return currentNode(home.node(), other -> home.isSameHost(other.hostname(), other.address()));
  }

  /** Of the nodes of one host, prefers one that is not down, and then the newest. */
  private NodeId currentNode(NodeId recorded, Predicate<DataHost> isSameHost) {
    if (view.node(recorded).filter(node -> !node.value().isDown()).isPresent()) {
      return recorded;
    }
    return view.nodes().entrySet().stream()
        .filter(node -> node.getKey().equals(recorded) || isSameHost.test(host(node.getKey())))
        .map(Map.Entry::getKey)
        .max(
            Comparator.comparing((NodeId id) -> !view.node(id).orElseThrow().value().isDown())
                .thenComparingLong(id -> view.node(id).orElseThrow().createdIndex()))
        .orElse(recorded);
  }

  /** Returns, by node, the volumes that {@code io.skep.data.on} declares and no task has used. */
  public Map<NodeId, Set<String>> declaredVolumes() {
    Map<NodeId, Set<String>> all = new HashMap<>();
    view.shared()
        .homes()
        .services()
        .forEach(
            (name, slots) ->
                service(name)
                    .ifPresent(
                        service ->
                            slots.forEach(
                                (slot, data) ->
                                    data.homes().stream()
                                        .filter(SlotData.Home::isNamed)
                                        .forEach(
                                            home ->
                                                Stream.concat(
                                                        Stream.of(home.volume()),
                                                        AnonymousVolumes.listedInLabel(
                                                                service.spec().labels())
                                                            .stream()
                                                            .filter(it -> it.slot() == slot)
                                                            .map(AnonymousVolumes.Adopted::volume))
                                                    .filter(LocalVolumes::isVolumeName)
                                                    .forEach(
                                                        volume ->
                                                            all.computeIfAbsent(
                                                                    currentNode(home),
                                                                    _ -> new TreeSet<>())
                                                                .add(volume))))));
    return all;
  }

  public DataHost host(NodeId node) {
    return host(Moves.host(node, view.node(node).orElseThrow().value()));
  }

  static DataHost host(MoveSpec.Host host) {
    return new DataHost(host.id(), host.hostname(), host.address());
  }

  /** Returns the home that a user's slot has for its mount; empty for a global service. */
  public Optional<SlotData.Home> home(SlotUse user) {
    SlotData slot =
        view.shared().homes().of(user.service()).getOrDefault(user.slot(), SlotData.NONE);
    return slot.homesOf(List.of(user.source())).stream().findFirst();
  }

  /** Returns the task's home if the scheduler keeps the task pending for that home's node. */
  public Optional<SlotData.Home> awaitedDataNode(Task task) {
    return view.shared().homes().of(task).homesOf(LocalVolumes.allDataSources(task.spec())).stream()
        .findFirst()
        .filter(
            home ->
                task.failedToSchedule()
                    && String.valueOf(task.status().err())
                        .startsWith("waiting for " + home.hostname() + " ("));
  }

  public boolean isCurrentCopy(VolumeRecord record, SlotUse user) {
    return record.original().isEmpty() // not a backup that a move has renamed
        && (user.slot() == SlotUse.GLOBAL
            || home(user)
                .filter(
                    home ->
                        user.source().equals(AnonymousVolumes.PLACEHOLDER)
                            || home.volume().equals(record.name()))
                .filter(
                    home -> !home.isNamed() && currentNode(home).equals(currentNode(record.host())))
                .isPresent());
  }

  /** Whether only global services have used a volume, on a host that has left the swarm. */
  public boolean isGlobalOnRemovedNode(VolumeRecord record) {
    return record.users().stream().allMatch(user -> user.slot() == SlotUse.GLOBAL)
        && view.node(currentNode(record.host())).isEmpty();
  }

  /** Returns the users for which the volume is the current copy. Their services may be removed. */
  public List<SlotUse> currentUsers(VolumeRecord record) {
    return record.users().stream().filter(user -> isCurrentCopy(record, user)).toList();
  }

  /** Returns the current users whose services need the volume, even at 0 replicas. */
  public List<SlotUse> usersNeedingData(VolumeRecord record) {
    return currentUsers(record).stream().filter(this::needsData).toList();
  }

  /** Returns the non-empty volumes that a service needs for a user that matches the filter. */
  public Stream<VolumeRecord> nonEmptyVolumes(
      String service, BiPredicate<VolumeRecord, SlotUse> filter) {
    return recordsOf(service).stream()
        .filter(record -> record.state() == CopyState.FILLED)
        .filter(
            record ->
                usersNeedingData(record).stream()
                    .anyMatch(user -> user.service().equals(service) && filter.test(record, user)));
  }

  /** Whether the user's service exists, still has the mount, and may not leave the data. */
  public boolean needsData(SlotUse user) {
    return service(user.service())
        .map(Service::spec)
        .filter(
            spec -> !(DataPolicy.of(spec) instanceof DataPolicy.MoveFreely) && mounts(spec, user))
        .isPresent();
  }

  static boolean mounts(@Nullable ServiceSpec spec, SlotUse user) {
    TaskSpec task = spec == null ? null : spec.taskTemplate();
    if (spec == null || task == null || spec.isGlobal() != (user.slot() == SlotUse.GLOBAL)) {
      return false;
    }
    return user.source().equals(AnonymousVolumes.PLACEHOLDER)
        ? AnonymousVolumes.areRetained(spec.labels())
        : LocalVolumes.allDataSources(task).contains(user.source());
  }

  /** Whether a user has lost this volume's data, and the loss is neither repaired nor accepted. */
  public boolean hasUnresolvedLoss(VolumeRecord record, SlotUse user) {
    return switch (user.loss()) {
      case NONE, ACCEPTED -> false;
      // the slot started on another node, without this volume
      case LEFT -> record.state().mayHoldData() && needsData(user) && !isCurrentCopy(record, user);
      case STARTED_EMPTY, REVERTED -> needsData(user); // REVERTED: an older volume replaced it
    };
  }

  /** Whether a slot has an unresolved loss in any volume, so that any old copy may be needed. */
  public boolean hasUnresolvedLoss(SlotUse slot) {
    return recordsOf(slot.service()).stream()
        .anyMatch(
            record ->
                record.users().stream()
                    .anyMatch(user -> user.isSameMount(slot) && hasUnresolvedLoss(record, user)));
  }

  /** Given an old copy, returns the user's current copy; empty if its slot has none. */
  public Optional<VolumeRecord> currentCopy(VolumeRecord old, SlotUse user) {
    Optional<NodeId> node =
        user.slot() == SlotUse.GLOBAL
            ? Optional.of(currentNode(old.host()))
            : home(user).map(this::currentNode);
    String name =
        home(user)
            .map(SlotData.Home::volume)
            .filter(LocalVolumes::isVolumeName)
            .orElse(old.mountedName());
    return node.flatMap(id -> find(id, name));
  }

  /** Returns the data policy of a user's service; the default if the service is removed. */
  public DataPolicy policy(SlotUse user) {
    return service(user.service())
        .map(
            it ->
                home(user)
                    .map(home -> view.dataPolicy(it.spec(), currentNode(home)))
                    .orElseGet(() -> view.dataPolicy(it.spec())))
        .orElse(DataPolicy.DEFAULT);
  }

  public Optional<Service> service(String name) {
    return view.serviceNamed(name).flatMap(view::service).map(Versioned::value);
  }

  /** Returns the tasks of a user's slot that run or may still run. */
  public Stream<Task> runnableTasks(VolumeRecord record, SlotUse user) {
    return view.serviceNamed(user.service()).stream()
        .flatMap(id -> view.tasksOf(id).stream().sorted())
        .map(id -> view.task(id).orElseThrow().value())
        .filter(Task::isRunnable)
        .filter(
            task ->
                user.slot() == SlotUse.GLOBAL
                    ? currentNode(record.host()).equals(task.nodeId())
                    : task.slot() == user.slot());
  }
}
