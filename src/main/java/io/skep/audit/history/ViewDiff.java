package io.skep.audit.history;

import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.entity.node.Node;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Volume;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares two snapshots of a swarm's state. Changes undone in between do not appear. */
public final class ViewDiff {
  private final SwarmView from;
  private final SwarmView to;
  private final Differences differ;
  private final List<Change> changes = new ArrayList<>();

  private ViewDiff(SwarmView from, SwarmView to, SecretMasking masking) {
    this.differ = Differences.of(masking, to, from);
    this.from = from;
    this.to = to;
  }

  public enum How {
    ADDED,
    REMOVED,
    CHANGED
  }

  /**
   * An object that differs. {@code name} is for display, such as {@code web.1}, and {@code summary}
   * describes the differences in one line.
   *
   * @param id for a task, that of the newer task in the slot (replica position)
   * @param differences the differences of its spec and state, with complete values; none for a task
   * @param relatedIds the object's own id or, for a task, the ids of its services and nodes
   */
  public record Change(
      String kind,
      String id,
      String name,
      How how,
      String summary,
      List<Difference> differences,
      Set<String> relatedIds) {
    public Change {
      differences = List.copyOf(differences);
      relatedIds = Set.copyOf(relatedIds);
    }
  }

  /** Returns the changes of settings, nodes, services, tasks and other objects, in that order. */
  public static List<Change> of(SwarmView from, SwarmView to) {
    return of(from, to, SecretMasking.ON);
  }

  public static List<Change> of(SwarmView from, SwarmView to, SecretMasking masking) {
    ViewDiff diff = new ViewDiff(from, to, masking);
    diff.compareSettings();
    diff.compareObjects(
        "node",
        SwarmView::nodes,
        (view, id) -> new DisplayNames(view).node(id),
        diff::nodeDifferences);
    diff.compareObjects(
        "service",
        SwarmView::services,
        (view, id) -> new DisplayNames(view).service(id),
        (old, current) -> diff.differ.between(old.spec(), current.spec()));
    diff.compareTasks();
    diff.compareSecretsOrConfigs("secret", view -> view.shared().secrets());
    diff.compareSecretsOrConfigs("config", view -> view.shared().configs());
    diff.compareObjects(
        "network",
        view -> view.shared().networks(),
        (view, id) -> Objects.requireNonNull(view.shared().networks().get(id)).value().name(),
        (old, current) -> diff.differ.between(old.spec(), current.spec()));
    diff.compareObjects(
        "volume",
        view -> view.shared().volumes().all(),
        (view, id) -> view.shared().volumes().get(id).orElseThrow().name(),
        ViewDiff::volumeDifferences);
    return List.copyOf(diff.changes);
  }

  private void compareSettings() {
    if (from.cluster() != null && to.cluster() != null) {
      String id = to.cluster().value().id().value();
      List<Difference> found =
          differ.between(from.cluster().value().spec(), to.cluster().value().spec());
      if (!found.isEmpty()) {
        changes.add(
            new Change("swarm", id, "", How.CHANGED, Difference.summary(found), found, Set.of()));
      }
    }
  }

  private <K> void compareSecretsOrConfigs(
      String kind, Function<SwarmView, Map<K, Versioned<SealedPayload>>> objectsOf) {
    compareObjects(
        kind,
        objectsOf,
        (view, id) -> Objects.requireNonNull(objectsOf.apply(view).get(id)).value().name(),
        (old, current) -> differ.between(old.spec(), current.spec()));
  }

  private <K, V> void compareObjects(
      String kind,
      Function<SwarmView, Map<K, Versioned<V>>> objectsOf,
      BiFunction<SwarmView, K, String> name,
      BiFunction<V, V, List<Difference>> compare) {
    Map<K, Versioned<V>> before = objectsOf.apply(from);
    Map<K, Versioned<V>> after = objectsOf.apply(to);
    List<Change> found = new ArrayList<>();
    before.forEach(
        (id, old) -> {
          Versioned<V> current = after.get(id);
          if (current == null) {
            found.add(change(kind, id, name.apply(from, id), How.REMOVED, List.of()));
          } else if (current.index() != old.index()) { // the log index of the last change
            List<Difference> different = compare.apply(old.value(), current.value());
            if (!different.isEmpty()) {
              found.add(change(kind, id, name.apply(to, id), How.CHANGED, different));
            }
          }
        });
    after.forEach(
        (id, current) -> {
          if (!before.containsKey(id)) {
            found.add(change(kind, id, name.apply(to, id), How.ADDED, List.of()));
          }
        });
    found.stream().sorted(Comparator.comparing(Change::name)).forEach(changes::add);
  }

  private static Change change(
      String kind, Object id, String name, How how, List<Difference> found) {
    String summary = found.isEmpty() ? "" : Difference.summary(found);
    return new Change(kind, id.toString(), name, how, summary, found, Set.of(id.toString()));
  }

  private List<Difference> nodeDifferences(Node old, Node current) {
    return Stream.concat(
            differ.between(old.spec(), current.spec()).stream(),
            Stream.of(
                    Difference.of("state", old.status().state(), current.status().state()),
                    Difference.of("manager", managerRole(old), managerRole(current)))
                .filter(each -> !Objects.equals(each.from(), each.to())))
        .toList();
  }

  /** Compares availability and nodes, because nothing else about a volume can change. */
  private static List<Difference> volumeDifferences(Volume old, Volume current) {
    return Stream.of(
            Difference.of("availability", old.availability(), current.availability()),
            Difference.of("nodes", hosts(old), hosts(current)))
        .filter(each -> !Objects.equals(each.from(), each.to()))
        .toList();
  }

  private static String hosts(Volume volume) {
    List<String> names =
        volume.attachmentsWithAccess().stream()
            .map(each -> each.host().hostname())
            .sorted()
            .toList();
    return names.isEmpty() ? "none" : String.join(" ", names);
  }

  private static String managerRole(Node node) {
    return node.managerStatus() == null
        ? "no"
        : node.managerStatus().leader() ? "leader" : node.managerStatus().reachability();
  }

  /** Compares tasks by slot, because tasks are replaced all the time. */
  private void compareTasks() {
    Map<String, SlotTask> before = slots(from);
    Map<String, SlotTask> after = slots(to);
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    for (String name : names) {
      SlotTask old = before.get(name);
      SlotTask current = after.get(name);
      if (old == null && current != null) {
        changes.add(current.change(name, How.ADDED, current.summary(), current));
      } else if (old != null && current == null) {
        changes.add(old.change(name, How.REMOVED, old.summary(), old));
      } else if (old != null && current != null) {
        String replacedNote = old.id().equals(current.id()) ? "" : ", another task";
        String transition =
            old.summary().equals(current.summary())
                ? ""
                : old.summary() + " -> " + current.summary();
        if (!transition.isEmpty() || !replacedNote.isEmpty()) {
          String description = transition.isEmpty() ? current.summary() : transition;
          changes.add(current.change(name, How.CHANGED, description + replacedNote, old));
        }
      }
    }
  }

  /** The task that is meant to run in a slot. */
  private record SlotTask(TaskId id, Task task, String node) {
    String summary() {
      return task.state() + (node.isEmpty() ? "" : " on " + node);
    }

    /** Describes a change to this task; {@code other} is its predecessor, or the task itself. */
    Change change(String name, How how, String summary, SlotTask other) {
      Set<String> relatedIds = new TreeSet<>();
      for (Task each : List.of(task, other.task())) {
        relatedIds.add(each.serviceId().value());
        NodeId nodeId = each.nodeId();
        if (nodeId != null) {
          relatedIds.add(nodeId.value());
        }
      }
      return new Change("task", id.value(), name, how, summary, List.of(), relatedIds);
    }
  }

  private static Map<String, SlotTask> slots(SwarmView view) {
    DisplayNames names = new DisplayNames(view);
    Map<String, SlotTask> slots = new TreeMap<>();
    view.tasks()
        .forEach(
            (id, entry) -> {
              Task task = entry.value();
              if (task.desired().compareTo(TaskState.RUNNING) <= 0 && !task.state().isTerminal()) {
                slots.merge(
                    names.slotName(task),
                    new SlotTask(id, task, hostname(names, task.nodeId())),
                    ViewDiff::newer);
              }
            });
    return slots;
  }

  private static SlotTask newer(SlotTask one, SlotTask other) {
    return one.task().createdAt().isAfter(other.task().createdAt()) ? one : other;
  }

  private static String hostname(DisplayNames names, @Nullable NodeId node) {
    return node == null ? "" : names.node(node);
  }
}
