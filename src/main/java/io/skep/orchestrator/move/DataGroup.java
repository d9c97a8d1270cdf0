package io.skep.orchestrator.move;

import io.skep.entity.move.MoveSpec.Use;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.SlotData;
import io.skep.model.SlotData.Home;
import io.skep.model.TaskId;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.scheduler.MoveTargets;
import io.skep.scheduler.TaskGroup;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The slots (replica positions, such as {@code db.1}) on one node that share local volumes, and so
 * can only move to another node together. A slot's <em>home</em> is the record of which node has a
 * volume that the slot writes to; a volume's <em>source</em> is its name in the spec, which may be
 * a template; its <em>users</em> are the slots that have mounted it.
 *
 * @param uses each pair of a slot and a volume or host path that it mounts
 * @param written the volumes that some slot writes to; the others are only read
 * @param obstacle why the group cannot move, judged from the swarm state alone; empty if it can
 */
public record DataGroup(List<Use> uses, Set<String> written, String obstacle) {
  public DataGroup {
    uses = List.copyOf(uses);
    written = Set.copyOf(written);
  }

  /** Returns the groups on a node, sorted by their first slot name. */
  public static List<DataGroup> on(SwarmView view, NodeId node) {
    LocalData local = new LocalData(view);
    List<DataGroup> all = new ArrayList<>();
    new TreeMap<>(view.shared().homes().services())
        .forEach(
            (service, slots) ->
                new TreeMap<>(slots)
                    .forEach(
                        (slot, data) ->
                            data.homes().stream()
                                // A host that rejoins gets a new node ID.
                                .filter(home -> local.currentNode(home).equals(node))
                                .forEach(home -> addHome(view, service, slot, home, all))));
    for (TaskId id : new TreeSet<>(view.tasksOn(node))) {
      Task task = view.task(id).orElseThrow().value();
      if (task.isRunnable() && task.slot() > 0 && !OneOffNames.isOneOff(task.serviceId())) {
        for (String volume : LocalVolumes.readOnly(task.spec())) {
          Use use = new Use(task.serviceName(), task.slot(), volume, volume);
          merge(all, new DataGroup(List.of(use), Set.of(), ""));
        }
      }
    }
    return all.stream()
        .filter(group -> !group.written.isEmpty())
        .sorted(Comparator.comparing(group -> group.slotNames().getFirst()))
        .toList();
  }

  /**
   * Returns the groups on a node whose data a service still needs. Includes volumes whose slot has
   * started elsewhere without them, although these cannot move.
   */
  public static List<DataGroup> neededOn(SwarmView view, NodeId node) {
    LocalData local = new LocalData(view);
    Stream<DataGroup> abandoned =
        local.all().stream()
            .filter(
                record -> !record.state().isLost() && local.currentNode(record.host()).equals(node))
            .flatMap(
                record ->
                    local.users().usersThatMovedAway(record).map(user -> leftBehind(record, user)));
    return Stream.concat(on(view, node).stream().filter(it -> it.isNeeded(view)), abandoned)
        .toList();
  }

  private static DataGroup leftBehind(VolumeRecord record, SlotUse user) {
    return new DataGroup(
        List.of(new Use(user.service(), user.slot(), record.name(), record.name())),
        Set.of(record.name()),
        "it has started elsewhere without volume %s; decide about those data first, see skep why %s"
            .formatted(record.name(), user.service()));
  }

  /** Returns the node that has the slot's most recently used volume. */
  public static Optional<NodeId> nodeOf(SwarmView view, String service, long slot) {
    return view.shared().homes().of(service).getOrDefault(slot, SlotData.NONE).homes().stream()
        .findFirst()
        .map(new LocalData(view)::currentNode)
        .filter(node -> view.node(node).isPresent());
  }

  /** Adds a home's volumes; a host path or unexpanded template only if the spec still mounts it. */
  private static void addHome(
      SwarmView view, String service, long slot, Home home, List<DataGroup> all) {
    Optional<TaskSpec> spec = service(view, service).map(it -> it.spec().taskTemplate());
    boolean mounted =
        spec.filter(it -> LocalVolumes.allDataSources(it).contains(home.source())).isPresent();
    List<String> volumes =
        home.source().equals(AnonymousVolumes.PLACEHOLDER)
            ? new LocalData(view).retainedVolumes().namesForSlot(service, slot)
            : List.of(home.volume());
    Use first = new Use(service, slot, home.source(), home.volume());
    if (!first.hasHostPath() && !volumes.isEmpty() && !home.volume().contains("{{")) {
      List<Use> uses =
          volumes.stream().map(volume -> new Use(service, slot, home.source(), volume)).toList();
      merge(all, new DataGroup(uses, Set.copyOf(volumes), ""));
    } else if (mounted) {
      String obstacle =
          first.hasHostPath()
              ? ""
              : "the volumes of " + first.slotName() + " are known only once it has a task there";
      merge(all, new DataGroup(List.of(first), Set.of(home.volume()), obstacle));
    }
  }

  /** Adds a group to the list, merging it with all groups that share a slot or a volume. */
  private static void merge(List<DataGroup> all, DataGroup added) {
    List<DataGroup> related = new ArrayList<>(all.stream().filter(added::overlaps).toList());
    all.removeAll(related);
    related.add(added);
    all.add(
        new DataGroup(
            related.stream().flatMap(group -> group.uses.stream()).distinct().toList(),
            related.stream().flatMap(group -> group.written.stream()).collect(Collectors.toSet()),
            related.stream().map(DataGroup::obstacle).max(String::compareTo).orElseThrow()));
  }

  /** Whether two groups share a slot or a named volume. Host paths are never copied or compared. */
  private boolean overlaps(DataGroup other) {
    for (Use use : uses) {
      for (Use each : other.uses) {
        if ((use.slot() == each.slot() && use.service().equals(each.service()))
            || (use.volume().equals(each.volume()) && LocalVolumes.isVolumeName(use.volume()))) {
          return true;
        }
      }
    }
    return false;
  }

  static Optional<Service> service(SwarmView view, String name) {
    return view.serviceNamed(name).flatMap(view::service).map(Versioned::value);
  }

  /** Returns the tasks of a slot, the oldest first. */
  static Stream<Task> slotTasks(SwarmView view, String service, long slot) {
    return view.serviceNamed(service).stream()
        .flatMap(id -> view.tasksOf(id).stream())
        .flatMap(id -> view.task(id).stream())
        .filter(entry -> entry.value().slot() == slot)
        .sorted(Comparator.comparingLong(Versioned::createdIndex))
        .map(Versioned::value);
  }

  /** Whether an existing service mounts a written volume, and its data policy requires the data. */
  public boolean isNeeded(SwarmView view) {
    return uses.stream()
        .filter(use -> written.contains(use.volume()))
        .anyMatch(
            use ->
                service(view, use.service())
                    .map(Service::spec)
                    .filter(spec -> !(DataPolicy.of(spec) instanceof DataPolicy.MoveFreely))
                    .map(ServiceSpec::taskTemplate)
                    .filter(task -> LocalVolumes.allDataSources(task).contains(use.source()))
                    .isPresent());
  }

  public List<String> hostPaths(SwarmView view) {
    return movingSlots(view, uses).stream()
        .flatMap(slot -> LocalVolumes.allDataSources(slot.group().spec()).stream())
        .filter(source -> source.startsWith("/") && !source.contains("{{"))
        .distinct()
        .sorted()
        .toList();
  }

  public boolean hasSlot(String service, long slot) {
    return uses.stream().anyMatch(use -> use.slot() == slot && use.service().equals(service));
  }

  public List<String> slotNames() {
    return uses.stream().map(Use::slotName).distinct().sorted().toList();
  }

  /** Returns the slot names to show to users: those with tasks, or all if none has a task. */
  public static List<String> displayedSlots(SwarmView view, List<Use> uses) {
    List<Use> withTasks =
        uses.stream()
            .filter(
                use ->
                    slotTasks(view, use.service(), use.slot())
                        .anyMatch(task -> task.desired() != TaskState.REMOVE))
            .toList();
    return (withTasks.isEmpty() ? uses : withTasks)
        .stream().map(Use::slotName).distinct().sorted().toList();
  }

  public List<String> volumes() {
    return uses.stream()
        .map(Use::volume)
        .filter(LocalVolumes::isVolumeName)
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns each slot's placement requirements, except for slots not tied to their data. */
  public static List<MoveTargets.MovingSlot> movingSlots(SwarmView view, List<Use> uses) {
    Map<String, MoveTargets.MovingSlot> slots = new TreeMap<>();
    for (Use use : uses) {
      Service service = service(view, use.service()).orElse(null);
      TaskSpec template = service == null ? null : service.spec().taskTemplate();
      if (service != null
          && template != null
          && !(DataPolicy.of(service.spec()) instanceof DataPolicy.MoveFreely)) {
        Task task =
            slotTasks(view, use.service(), use.slot())
                .filter(Task::isRunnable)
                .reduce((_, later) -> later)
                .orElse(null);
        TaskGroup group =
            new TaskGroup(
                view.serviceNamed(use.service()).orElseThrow(),
                service.revision(),
                template,
                service.spec().endpointSpec());
        slots.put(use.slotName(), new MoveTargets.MovingSlot(use.slotName(), group, task));
      }
    }
    return List.copyOf(slots.values());
  }
}
