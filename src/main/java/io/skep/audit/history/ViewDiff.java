package io.skep.audit.history;

import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.entity.node.Node;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Volume;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.display.Masking;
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
  private final Differences specs;
  private final List<Change> changes = new ArrayList<>();

  private ViewDiff(SwarmView from, SwarmView to, Masking masking) {
    this.specs = Differences.in(masking, to, from);
    this.from = from;
    this.to = to;
  }

  public enum How {
    ADDED,
    REMOVED,
    CHANGED
  }

  /**
   * An object that differs.
   *
   * @param kind such as {@code service}
   * @param id its id; for a task, that of the newer task in the slot
   * @param name its display name, such as {@code web.1}
   * @param words a one-line description of the differences
   * @param differences the differences of its spec and state, with complete values; none for a task
   * @param concerns the object's own id or, for a task, the ids of its services and nodes
   */
  public record Change(
      String kind,
      String id,
      String name,
      How how,
      String words,
      List<Difference> differences,
      Set<String> concerns) {
    public Change {
      differences = List.copyOf(differences);
      concerns = Set.copyOf(concerns);
    }
  }

  /** Returns the changes of settings, nodes, services, tasks and other objects, in that order. */
  public static List<Change> of(SwarmView from, SwarmView to) {
    return of(from, to, Masking.ON);
  }

  public static List<Change> of(SwarmView from, SwarmView to, Masking masking) {
    ViewDiff diff = new ViewDiff(from, to, masking);
    diff.settings();
    diff.objects(
        "node", SwarmView::nodes, (view, id) -> new DisplayNames(view).node(id), diff::node);
    diff.objects(
        "service",
        SwarmView::services,
        (view, id) -> new DisplayNames(view).service(id),
        (old, now) -> diff.specs.between(old.spec(), now.spec()));
    diff.tasks();
    diff.payloads("secret", view -> view.shared().secrets());
    diff.payloads("config", view -> view.shared().configs());
    diff.objects(
        "network",
        view -> view.shared().networks(),
        (view, id) -> Objects.requireNonNull(view.shared().networks().get(id)).value().name(),
        (old, now) -> diff.specs.between(old.spec(), now.spec()));
    diff.objects(
        "volume",
        view -> view.shared().volumes().all(),
        (view, id) -> view.shared().volumes().get(id).orElseThrow().name(),
        ViewDiff::volume);
    return List.copyOf(diff.changes);
  }

  private void settings() {
    if (from.cluster() != null && to.cluster() != null) {
      String id = to.cluster().value().id().value();
      List<Difference> found =
          specs.between(from.cluster().value().spec(), to.cluster().value().spec());
      if (!found.isEmpty()) {
        changes.add(
            new Change("swarm", id, "", How.CHANGED, Difference.words(found), found, Set.of()));
      }
    }
  }

  private <K> void payloads(
      String kind, Function<SwarmView, Map<K, Versioned<SealedPayload>>> held) {
    objects(
        kind,
        held,
        (view, id) -> Objects.requireNonNull(held.apply(view).get(id)).value().name(),
        (old, now) -> specs.between(old.spec(), now.spec()));
  }

  /** Compares the objects of one kind. {@code compare} returns the differences of one object. */
  private <K, V> void objects(
      String kind,
      Function<SwarmView, Map<K, Versioned<V>>> held,
      BiFunction<SwarmView, K, String> name,
      BiFunction<V, V, List<Difference>> compare) {
    Map<K, Versioned<V>> before = held.apply(from);
    Map<K, Versioned<V>> after = held.apply(to);
    List<Change> found = new ArrayList<>();
    before.forEach(
        (id, old) -> {
          Versioned<V> now = after.get(id);
          if (now == null) {
            found.add(change(kind, id, name.apply(from, id), How.REMOVED, List.of()));
          } else if (now.index() != old.index()) {
            List<Difference> different = compare.apply(old.value(), now.value());
            if (!different.isEmpty()) {
              found.add(change(kind, id, name.apply(to, id), How.CHANGED, different));
            }
          }
        });
    after.forEach(
        (id, now) -> {
          if (!before.containsKey(id)) {
            found.add(change(kind, id, name.apply(to, id), How.ADDED, List.of()));
          }
        });
    found.stream().sorted(Comparator.comparing(Change::name)).forEach(changes::add);
  }

  private static Change change(
      String kind, Object id, String name, How how, List<Difference> found) {
    String words = found.isEmpty() ? "" : Difference.words(found);
    return new Change(kind, id.toString(), name, how, words, found, Set.of(id.toString()));
  }

  private List<Difference> node(Node old, Node now) {
    return Stream.concat(
            specs.between(old.spec(), now.spec()).stream(),
            Stream.of(
                    Difference.of("state", old.status().state(), now.status().state()),
                    Difference.of("manager", part(old), part(now)))
                .filter(each -> !Objects.equals(each.from(), each.to())))
        .toList();
  }

  /** Compares availability and nodes, because nothing else about a volume can change. */
  private static List<Difference> volume(Volume old, Volume now) {
    return Stream.of(
            Difference.of("availability", old.availability(), now.availability()),
            Difference.of("nodes", hosts(old), hosts(now)))
        .filter(each -> !Objects.equals(each.from(), each.to()))
        .toList();
  }

  private static String hosts(Volume volume) {
    List<String> names =
        volume.attached().stream().map(each -> each.host().hostname()).sorted().toList();
    return names.isEmpty() ? "none" : String.join(" ", names);
  }

  private static String part(Node node) {
    return node.managerStatus() == null
        ? "no"
        : node.managerStatus().leader() ? "leader" : node.managerStatus().reachability();
  }

  /** Compares tasks by slot (replica position), because tasks are replaced all the time. */
  private void tasks() {
    Map<String, Held> before = slots(from);
    Map<String, Held> after = slots(to);
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    for (String name : names) {
      Held old = before.get(name);
      Held now = after.get(name);
      if (old == null && now != null) {
        changes.add(now.change(name, How.ADDED, now.words(), now));
      } else if (old != null && now == null) {
        changes.add(old.change(name, How.REMOVED, old.words(), old));
      } else if (old != null && now != null) {
        String replaced = old.id().equals(now.id()) ? "" : ", another task";
        String words = old.words().equals(now.words()) ? "" : old.words() + " -> " + now.words();
        if (!words.isEmpty() || !replaced.isEmpty()) {
          String all = words.isEmpty() ? now.words() : words;
          changes.add(now.change(name, How.CHANGED, all + replaced, old));
        }
      }
    }
  }

  /** The task that is meant to run in a slot. */
  private record Held(TaskId id, Task task, String node) {
    String words() {
      return task.state() + (node.isEmpty() ? "" : " on " + node);
    }

    /** Describes a change to this task; {@code other} is its predecessor, or the task itself. */
    Change change(String name, How how, String words, Held other) {
      Set<String> concerns = new TreeSet<>();
      for (Task each : List.of(task, other.task())) {
        concerns.add(each.serviceId().value());
        NodeId on = each.nodeId();
        if (on != null) {
          concerns.add(on.value());
        }
      }
      return new Change("task", id.value(), name, how, words, List.of(), concerns);
    }
  }

  private static Map<String, Held> slots(SwarmView view) {
    DisplayNames names = new DisplayNames(view);
    Map<String, Held> slots = new TreeMap<>();
    view.tasks()
        .forEach(
            (id, entry) -> {
              Task task = entry.value();
              if (task.desired().compareTo(TaskState.RUNNING) <= 0 && !task.state().isTerminal()) {
                slots.merge(
                    names.slot(task),
                    new Held(id, task, hostname(names, task.nodeId())),
                    ViewDiff::newer);
              }
            });
    return slots;
  }

  private static Held newer(Held one, Held other) {
    return one.task().createdAt().isAfter(other.task().createdAt()) ? one : other;
  }

  private static String hostname(DisplayNames names, @Nullable NodeId node) {
    return node == null ? "" : names.node(node);
  }
}
