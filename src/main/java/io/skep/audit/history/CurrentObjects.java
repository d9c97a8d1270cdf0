package io.skep.audit.history;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.state.ComposeStacks;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds objects by name or id in a view, which is the swarm's state after some event. */
record CurrentObjects(SwarmView view) {
  List<NamedObject> withId(EntityKind kind, Predicate<String> filter) {
    return select(kind, (id, name) -> filter.test(id)).toList();
  }

  /** Returns the objects with a name; of deployments, volumes and tasks only the newest. */
  List<NamedObject> named(EntityKind kind, String text) {
    // These names may repeat: a force-removed volume may still be detaching from its nodes.
    if (kind == EntityKind.DEPLOYMENT || kind == EntityKind.VOLUME) {
      return select(kind, (id, name) -> name.equals(text))
          .max(Comparator.comparingLong(NamedObject::createdIndex))
          .stream()
          .toList();
    }
    if (kind != EntityKind.TASK) {
      return select(kind, (id, name) -> !text.isEmpty() && name.equals(text)).toList();
    }
    TaskName name = TaskName.of(text);
    Set<TaskId> composeTasks = Set.copyOf(new ComposeStacks(view).tasksByContainerName(text));
    return tasks(
            (id, task) ->
                composeTasks.contains(new TaskId(id))
                    || (task.serviceName().equals(name.service())
                        && name.matches(id, task.slot(), task.nodeId(), this::nodeHasName)))
        .max(Comparator.comparingLong(NamedObject::createdIndex))
        .stream()
        .toList();
  }

  List<NamedObject> tasksWithContainer(String idPrefix) {
    return tasks((id, task) -> hasContainer(task.status().containerStatus(), idPrefix)).toList();
  }

  static boolean hasContainer(@Nullable ContainerStatus container, String idPrefix) {
    String id = container == null ? null : container.containerId();
    return id != null && !idPrefix.isEmpty() && id.startsWith(idPrefix);
  }

  /** Whether the text is the node's hostname, or its full or short id. */
  boolean nodeHasName(NodeId node, String text) {
    return ObjectNames.matchesId(node.value(), text)
        || view.node(node)
            .filter(each -> DisplayNames.hostname(each.value()).equals(text))
            .isPresent();
  }

  Optional<NamedObject> get(EntityKind kind, String id) {
    return withId(kind, id::equals).stream().findFirst();
  }

  private Stream<NamedObject> tasks(BiPredicate<String, Task> filter) {
    DisplayNames names = new DisplayNames(view);
    return view.tasks().entrySet().stream()
        .filter(task -> filter.test(task.getKey().value(), task.getValue().value()))
        .map(
            task ->
                of(
                    EntityKind.TASK,
                    task.getKey().value(),
                    names.slotName(task.getValue().value()),
                    task.getValue()));
  }

  private Stream<NamedObject> select(EntityKind kind, BiPredicate<String, String> filter) {
    Stream<NamedObject> all =
        switch (kind) {
          case TASK -> tasks((id, task) -> filter.test(id, ""));
          case SERVICE -> all(kind, view.services(), service -> service.name());
          case NODE -> all(kind, view.nodes(), (Node node) -> DisplayNames.hostname(node));
          case SECRET -> all(kind, view.shared().secrets(), secret -> secret.name());
          case CONFIG -> all(kind, view.shared().configs(), config -> config.name());
          case NETWORK -> all(kind, view.shared().networks(), network -> network.name());
          case VOLUME -> all(kind, view.shared().volumes().all(), volume -> volume.name());
          case SUBSCRIPTION -> all(kind, view.shared().subscriptions(), each -> each.name());
          case DEPLOYMENT ->
              all(kind, view.shared().deployments().all(), each -> each.spec().stack());
          default -> Stream.empty();
        };
    return all.filter(each -> filter.test(each.id(), each.name()));
  }

  private static <K, T> Stream<NamedObject> all(
      EntityKind kind, Map<K, Versioned<T>> objects, Function<T, String> name) {
    return objects.entrySet().stream()
        .map(
            each ->
                of(
                    kind,
                    each.getKey().toString(),
                    name.apply(each.getValue().value()),
                    each.getValue()));
  }

  private static NamedObject of(EntityKind kind, String id, String name, Versioned<?> entry) {
    return new NamedObject(kind, id, name, entry.createdIndex(), entry.index(), false);
  }
}
