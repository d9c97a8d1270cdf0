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

/** Finds an object by its id, its full name, or a unique prefix of its id, in this order. */
public final class ObjectLookup {
  private ObjectLookup() {}

  public record Found<K, T>(K id, Versioned<T> entry) {
    public T value() {
      return entry.value();
    }
  }

  /** Returns the service; throws {@link ApiException} 404 if none matches, 400 if several do. */
  public static Found<ServiceId, Service> service(SwarmView view, String asked) {
    return exact(view.services(), ServiceId::new, asked)
        .or(
            () ->
                view.serviceNamed(asked)
                    .flatMap(id -> exact(view.services(), ServiceId::new, id.value())))
        .orElseGet(
            () ->
                find(
                    EntityKind.SERVICE,
                    asked,
                    view.services(),
                    ServiceId::value,
                    (id, s) -> false));
  }

  /** Returns the node; throws {@link ApiException} 404 if there is none, 400 if several match. */
  public static Found<NodeId, Node> node(SwarmView view, String asked) {
    return exact(view.nodes(), NodeId::new, asked)
        .orElseGet(
            () ->
                find(
                    EntityKind.NODE,
                    asked,
                    view.nodes(),
                    NodeId::value,
                    (id, node) -> hostname(node).equals(asked)));
  }

  /** Returns the task; throws {@link ApiException} 404 if there is none, 400 if several match. */
  public static Found<TaskId, Task> task(SwarmView view, String asked) {
    return exact(view.tasks(), TaskId::new, asked)
        .orElseGet(
            () ->
                find(
                    EntityKind.TASK,
                    asked,
                    view.tasks(),
                    TaskId::value,
                    (id, task) -> task.name(id).equals(asked)));
  }

  public static String hostname(Node node) {
    NodeDescription description = node.description();
    String hostname = description == null ? null : description.hostname();
    return hostname == null ? "" : hostname;
  }

  /** Returns the object with exactly this ID, without scanning the map. */
  public static <K, T> Optional<Found<K, T>> exact(
      Map<K, Versioned<T>> all, Function<String, K> key, String asked) {
    return Optional.of(asked)
        .filter(text -> !text.isEmpty())
        .map(key)
        .flatMap(id -> Optional.ofNullable(all.get(id)).map(entry -> new Found<>(id, entry)));
  }

  /** Searches all objects; throws {@link ApiException} 404 if none matches, 400 if several do. */
  public static <K, T> Found<K, T> find(
      EntityKind kind,
      String asked,
      Map<K, Versioned<T>> all,
      Function<K, String> text,
      BiPredicate<K, T> named) {
    for (BiPredicate<K, T> way :
        List.<BiPredicate<K, T>>of(
            (id, object) -> text.apply(id).equals(asked),
            named,
            (id, object) -> !asked.isEmpty() && text.apply(id).startsWith(asked))) {
      List<Found<K, T>> found =
          all.entrySet().stream()
              .filter(entry -> way.test(entry.getKey(), entry.getValue().value()))
              .map(entry -> new Found<>(entry.getKey(), entry.getValue()))
              .toList();
      if (found.size() == 1) {
        return found.getFirst();
      }
      if (!found.isEmpty()) {
        throw new ApiException(
            400, "%s %s is ambiguous (%d matches found)".formatted(kind, asked, found.size()));
      }
    }
    throw new ApiException(404, kind + " " + asked + " not found");
  }
}
