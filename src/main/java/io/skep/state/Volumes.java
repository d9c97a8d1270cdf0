package io.skep.state;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Keeper;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeDecider;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.Spelling;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.TaskVolume;
import io.skep.model.volume.VolumeInfo;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * The cluster (CSI) volumes of the swarm. A force-removed volume no longer holds its name, but
 * stays until it is detached. Fencing cuts a node off from a volume before another attaches it.
 *
 * @param names the IDs of the volumes that Docker's API lists, by name
 * @param users the tasks that were assigned each volume and have not ended, even if the volume has
 *     been removed since
 */
public record Volumes(
    PMap<VolumeId, Versioned<Volume>> all,
    PMap<String, VolumeId> names,
    PMap<VolumeId, PSet<TaskId>> users) {

  static final Volumes NONE =
      new Volumes(HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty());

  public Optional<Volume> get(VolumeId id) {
    return Optional.ofNullable(all.get(id)).map(Versioned::value);
  }

  public Optional<VolumeId> named(String name) {
    return Optional.ofNullable(names.get(name));
  }

  /** Returns the volumes that match a mount's source name or group, sorted by name. */
  public List<VolumeId> selectedBy(ClusterMount mount) {
    if (mount.group().isEmpty()) {
      return named(mount.source()).stream().toList();
    }
    return new TreeMap<>(names)
        .values().stream().filter(id -> mount.selects(get(id).orElseThrow().spec())).toList();
  }

  /** Returns the volumes that were removed by force and are still attached, in no order. */
  public List<VolumeId> forceRemoved() {
    return all.size() == names.size()
        ? List.of()
        : all.keySet().stream().filter(id -> !get(id).orElseThrow().occupiesName()).toList();
  }

  /** Returns the earlier, force-removed volumes that refer to the same data as this one. */
  public List<VolumeId> predecessorsWithSameData(VolumeId id) {
    Versioned<Volume> entry = all.get(id);
    return entry == null
        ? List.of()
        : forceRemoved().stream()
            .sorted()
            .filter(
                other ->
                    Objects.requireNonNull(all.get(other)).createdIndex() < entry.createdIndex())
            .filter(other -> get(other).orElseThrow().hasDataOf(entry.value()))
            .toList();
  }

  public Set<TaskId> usersOf(VolumeId id) {
    return users.getOrDefault(id, HashTreePSet.empty());
  }

  /**
   * Returns the key under which a task's slot (replica) gets the same volume of a volume group
   * again. Returns empty for jobs and removed services, whose slots keep no volume.
   */
  public Optional<Keeper> slotKey(SwarmView view, Task task, String target) {
    NodeId node = task.nodeId();
    return view.service(task.serviceId())
        .map(service -> service.value().spec())
        .filter(spec -> !spec.runsToCompletion())
        .map(_ -> task.slot() > 0 || node == null ? String.valueOf(task.slot()) : node.value())
        .map(slot -> new Keeper(task.serviceName(), slot, target));
  }

  /** Returns the node as an attachment records it; empty if the node lacks the volume's driver. */
  public static Optional<Attachment.Host> host(NodeId id, Node node, Volume volume) {
    String hostname =
        Optional.ofNullable(node.description()).map(NodeDescription::hostname).orElse(id.value());
    return node.driver(volume.spec().driver())
        .map(driver -> new Attachment.Host(id, hostname, driver.nodeId()));
  }

  /** Returns the node that can unmount a volume: the attached one, or the same machine rejoined. */
  public static Optional<NodeId> unmountingNode(
      SwarmView view, Volume volume, Attachment attachment) {
    if (view.node(attachment.node()).filter(it -> !it.value().isDown()).isPresent()) {
      return Optional.of(attachment.node());
    }
    return view.nodes().entrySet().stream()
        .filter(node -> !node.getValue().value().isDown())
        .flatMap(node -> host(node.getKey(), node.getValue().value(), volume).stream())
        .filter(attachment.host()::sameMachine)
        .map(Attachment.Host::node)
        .min(Comparator.naturalOrder());
  }

  /**
   * Returns the hosts that may have attached a volume after this state was saved, as in a restored
   * backup. Returns none if the volume needs no fencing, was never created or is being deleted.
   */
  public static List<Attachment.Host> possiblyAttachedHosts(SwarmView view, Volume volume) {
    VolumeInfo info = volume.info();
    if (volume.stage() == Volume.Stage.DELETING || info == null || !volume.mode().needsFencing()) {
      return List.of();
    }
    return new TreeMap<>(view.nodes())
        .entrySet().stream()
            .filter(
                node ->
                    node.getValue()
                        .value()
                        .driver(volume.spec().driver())
                        .filter(it -> info.isAccessibleFrom(it.accessibleTopology()))
                        .isPresent())
            .flatMap(node -> host(node.getKey(), node.getValue().value(), volume).stream())
            .toList();
  }

  /**
   * Returns the error message for a mount that matches no volume. Suggests no similar spelling
   * under access control, because that name may belong to another team.
   */
  public static String notFoundMessage(SwarmView view, ClusterMount mount) {
    Set<String> names = view.shared().volumes().names().keySet();
    String name = mount.source();
    if (mount.group().isPresent()) {
      return "there is no cluster volume in group " + mount.group().orElseThrow();
    }
    // A stack prefixes its name to each volume that its file does not declare external.
    Optional<String> suggestion =
        names.stream().filter(other -> name.endsWith("_" + other)).sorted().findFirst();
    return "there is no cluster volume "
        + name
        + suggestion
            .or(
                () ->
                    Spelling.suggest(name, new TreeSet<>(names))
                        .filter(_ -> view.policy().ca() == null)) // access control is off
            .map(other -> " (did you mean " + other + "?)")
            .orElse("");
  }

  static SwarmView apply(SwarmView view, LoggedEvent logged, VolumeEvent event) {
    Volumes volumes = view.shared().volumes();
    VolumeId id = new VolumeId(logged.id());
    Versioned<Volume> before = volumes.all.get(id);
    Volume after =
        new VolumeDecider(id.value())
            .apply(volumes.get(id).orElse(null), event, logged.recorded().meta());
    Volumes others = volumes.without(id);
    if (after.stage() == Volume.Stage.REMOVED) {
      return others.storeIn(view, logged);
    }
    boolean changesDesiredState =
        event instanceof VolumeEvent.VolumeUpdated || event instanceof VolumeEvent.VolumeDeleting;
    Versioned<Volume> entry =
        before == null
            ? Versioned.created(after, logged.index())
            : before.with(after, logged.index(), changesDesiredState);
    return new Volumes(
            others.all.plus(id, entry),
            after.occupiesName() ? others.names.plus(after.name(), id) : others.names,
            volumes.users)
        .storeIn(view, logged);
  }

  Volumes without(VolumeId id) {
    Optional<String> name =
        get(id).map(Volume::name).filter(volumeName -> id.equals(names.get(volumeName)));
    return new Volumes(all.minus(id), name.map(names::minus).orElse(names), users);
  }

  /** Updates the index of the tasks that use each volume after a task event. */
  static SwarmView updateUsers(SwarmView before, SwarmView after, LoggedEvent logged) {
    if (logged.kind() != EntityKind.TASK) {
      return after;
    }
    TaskId task = new TaskId(logged.id());
    List<TaskVolume> oldVolumes = volumesInUse(before, task);
    List<TaskVolume> newVolumes = volumesInUse(after, task);
    if (oldVolumes.equals(newVolumes)) {
      return after;
    }
    Volumes volumes = after.shared().volumes();
    PMap<VolumeId, PSet<TaskId>> users = volumes.users;
    for (TaskVolume each : oldVolumes) {
      users = MemberIndex.move(users, task, each.id(), null);
    }
    for (TaskVolume each : newVolumes) {
      users = MemberIndex.move(users, task, null, each.id());
    }
    return new Volumes(volumes.all, volumes.names, users).storeIn(after, logged);
  }

  private static List<TaskVolume> volumesInUse(SwarmView view, TaskId id) {
    Versioned<Task> task = view.tasks().get(id);
    return task == null || task.value().state().isTerminal() ? List.of() : task.value().volumes();
  }

  SwarmView storeIn(SwarmView view, LoggedEvent logged) {
    return view.withShared(logged.index(), view.shared().withVolumes(this));
  }
}
