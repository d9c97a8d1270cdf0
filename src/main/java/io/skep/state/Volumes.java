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
 * The cluster volumes of the swarm, without those that are gone.
 *
 * @param names the ids of those that Docker's API shows
 * @param users for each volume, the tasks that were assigned with it and have not ended. It may
 *     have been removed since.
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

  /** Returns the volume with exactly this name. */
  public Optional<VolumeId> named(String name) {
    return Optional.ofNullable(names.get(name));
  }

  /** Returns the volumes that a mount may get, by name. */
  public List<VolumeId> selectedBy(ClusterMount mount) {
    if (mount.group().isEmpty()) {
      return named(mount.source()).stream().toList();
    }
    return new TreeMap<>(names)
        .values().stream().filter(id -> mount.selects(get(id).orElseThrow().spec())).toList();
  }

  /** Returns those that were removed by force and are still attached, in no order. */
  public List<VolumeId> forgotten() {
    return all.size() == names.size()
        ? List.of()
        : all.keySet().stream().filter(id -> !get(id).orElseThrow().listed()).toList();
  }

  /** Returns the earlier volumes with the same data, which were removed by force. */
  public List<VolumeId> twins(VolumeId id) {
    Versioned<Volume> own = all.get(id);
    return own == null
        ? List.of()
        : forgotten().stream()
            .sorted()
            .filter(
                other -> Objects.requireNonNull(all.get(other)).createdIndex() < own.createdIndex())
            .filter(other -> get(other).orElseThrow().hasDataOf(own.value()))
            .toList();
  }

  /** Returns the tasks that were assigned with a volume and have not ended, in no order. */
  public Set<TaskId> usersOf(VolumeId id) {
    return users.getOrDefault(id, HashTreePSet.empty());
  }

  /** Returns a task's slot as the volumes of a group remember it; empty if it does not last. */
  public Optional<Keeper> keeper(SwarmView view, Task task, String target) {
    NodeId node = task.nodeId();
    return view.service(task.serviceId())
        .map(service -> service.value().spec())
        .filter(spec -> !spec.runsToCompletion())
        .map(_ -> task.slot() > 0 || node == null ? String.valueOf(task.slot()) : node.value())
        .map(slot -> new Keeper(task.serviceName(), slot, target));
  }

  /** Returns a node as an attachment of the volume remembers it; empty if it lacks the driver. */
  public static Optional<Attachment.Host> host(NodeId id, Node node, Volume volume) {
    String hostname =
        Optional.ofNullable(node.description()).map(NodeDescription::hostname).orElse(id.value());
    return node.driver(volume.spec().driver())
        .map(driver -> new Attachment.Host(id, hostname, driver.nodeId()));
  }

  /** Returns who can unmount a volume: its node, or one as which that machine has joined again. */
  public static Optional<NodeId> speaker(SwarmView view, Volume volume, Attachment attachment) {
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

  /** Returns the nodes that may have had a volume after this view, if that matters. */
  public static List<Attachment.Host> suspects(SwarmView view, Volume volume) {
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
                        .filter(it -> info.reaches(it.accessibleTopology()))
                        .isPresent())
            .flatMap(node -> host(node.getKey(), node.getValue().value(), volume).stream())
            .toList();
  }

  /**
   * Says that a mount selects no volume, and which one may be meant. Under access control it
   * suggests no similar name, which may be that of another team.
   */
  public static String missing(SwarmView view, ClusterMount mount) {
    Set<String> names = view.shared().volumes().names().keySet();
    String name = mount.source();
    if (mount.group().isPresent()) {
      return "there is no cluster volume in group " + mount.group().orElseThrow();
    }
    // A stack puts its own name before that of a volume which its file does not declare external.
    Optional<String> meant =
        names.stream().filter(other -> name.endsWith("_" + other)).sorted().findFirst();
    return "there is no cluster volume "
        + name
        + meant
            .or(
                () ->
                    Spelling.meant(name, new TreeSet<>(names))
                        .filter(_ -> view.policy().ca() == null))
            .map(other -> " (did you mean " + other + "?)")
            .orElse("");
  }

  /** Applies an event of a volume. */
  static SwarmView apply(SwarmView view, LoggedEvent logged, VolumeEvent event) {
    Volumes known = view.shared().volumes();
    VolumeId id = new VolumeId(logged.id());
    Versioned<Volume> before = known.all.get(id);
    Volume after =
        new VolumeDecider(id.value())
            .apply(known.get(id).orElse(null), event, logged.recorded().meta());
    Volumes others = known.without(id);
    if (after.stage() == Volume.Stage.REMOVED) {
      return others.in(view, logged);
    }
    boolean desired =
        event instanceof VolumeEvent.VolumeUpdated || event instanceof VolumeEvent.VolumeDeleting;
    Versioned<Volume> entry =
        before == null
            ? Versioned.created(after, logged.index())
            : before.with(after, logged.index(), desired);
    return new Volumes(
            others.all.plus(id, entry),
            after.listed() ? others.names.plus(after.name(), id) : others.names,
            known.users)
        .in(view, logged);
  }

  Volumes without(VolumeId id) {
    Optional<String> name = get(id).map(Volume::name).filter(its -> id.equals(names.get(its)));
    return new Volumes(all.minus(id), name.map(names::minus).orElse(names), users);
  }

  /** Keeps the users in line with an event that has led from one view to the other. */
  static SwarmView follow(SwarmView before, SwarmView after, LoggedEvent logged) {
    if (logged.kind() != EntityKind.TASK) {
      return after;
    }
    TaskId task = new TaskId(logged.id());
    List<TaskVolume> had = used(before, task);
    List<TaskVolume> has = used(after, task);
    if (had.equals(has)) {
      return after;
    }
    Volumes known = after.shared().volumes();
    PMap<VolumeId, PSet<TaskId>> users = known.users;
    for (TaskVolume each : had) {
      users = MemberIndex.moved(users, task, each.id(), null);
    }
    for (TaskVolume each : has) {
      users = MemberIndex.moved(users, task, null, each.id());
    }
    return new Volumes(known.all, known.names, users).in(after, logged);
  }

  private static List<TaskVolume> used(SwarmView view, TaskId id) {
    Versioned<Task> task = view.tasks().get(id);
    return task == null || task.value().state().isTerminal() ? List.of() : task.value().volumes();
  }

  SwarmView in(SwarmView view, LoggedEvent logged) {
    return view.withShared(logged.index(), view.shared().withVolumes(this));
  }
}
