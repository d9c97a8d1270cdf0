package io.skep.api.resource;

import io.skep.api.http.ApiException;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;

/** Finds an object by its ID, full name or unique ID prefix, in this order. */
public final class ObjectLookup {
  private ObjectLookup() {}

  public record Found<K, T>(K id, Versioned<T> entry) {
    public T value() {
      return entry.value();
    }
  }

  /** Like {@link #find}, but tries the indexes first, so that the scan need not match names. */
  public static Found<ServiceId, Service> service(SwarmView view, String nameOrId) {
    return byId(view.services(), ServiceId::new, nameOrId)
        .or(
            () ->
                view.serviceNamed(nameOrId)
                    .flatMap(id -> byId(view.services(), ServiceId::new, id.value())))
        .orElseGet(
            () ->
                find(
                    EntityKind.SERVICE,
                    nameOrId,
                    view.services(),
                    ServiceId::value,
                    (id, s) -> false));
  }

  public static Found<NodeId, Node> node(SwarmView view, String nameOrId) {
    return byId(view.nodes(), NodeId::new, nameOrId)
        .orElseGet(
            () ->
                find(
                    EntityKind.NODE,
                    nameOrId,
                    view.nodes(),
                    NodeId::value,
                    (id, node) -> hostname(node).equals(nameOrId)));
  }

  public static Found<TaskId, Task> task(SwarmView view, String nameOrId) {
    return byId(view.tasks(), TaskId::new, nameOrId)
        .orElseGet(
            () ->
                find(
                    EntityKind.TASK,
                    nameOrId,
                    view.tasks(),
                    TaskId::value,
                    (id, task) -> task.name(id).equals(nameOrId)));
  }

  public static String hostname(Node node) {
    NodeDescription description = node.description();
    String hostname = description == null ? null : description.hostname();
    return hostname == null ? "" : hostname;
  }

  /** Returns the object with exactly this ID, without scanning the map. */
  public static <K, T> Optional<Found<K, T>> byId(
      Map<K, Versioned<T>> all, Function<String, K> toId, String nameOrId) {
    return Optional.of(nameOrId)
        .filter(text -> !text.isEmpty())
        .map(toId)
        .flatMap(id -> Optional.ofNullable(all.get(id)).map(entry -> new Found<>(id, entry)));
  }

  /** Searches all objects; throws {@link ApiException} 404 if none matches, 400 if several do. */
  public static <K, T> Found<K, T> find(
      EntityKind kind,
      String nameOrId,
      Map<K, Versioned<T>> all,
      Function<K, String> idText,
      BiPredicate<K, T> hasName) {
    for (BiPredicate<K, T> matcher :
        List.<BiPredicate<K, T>>of(
            (id, object) -> idText.apply(id).equals(nameOrId),
            hasName,
            (id, object) -> !nameOrId.isEmpty() && idText.apply(id).startsWith(nameOrId))) {
      List<Found<K, T>> found =
          all.entrySet().stream()
              .filter(entry -> matcher.test(entry.getKey(), entry.getValue().value()))
              .map(entry -> new Found<>(entry.getKey(), entry.getValue()))
              .toList();
      if (found.size() == 1) {
        return found.getFirst();
      }
      if (!found.isEmpty()) {
        throw new ApiException(
            400, "%s %s is ambiguous (%d matches found)".formatted(kind, nameOrId, found.size()));
      }
    }
    throw new ApiException(404, kind + " " + nameOrId + " not found");
  }
}
