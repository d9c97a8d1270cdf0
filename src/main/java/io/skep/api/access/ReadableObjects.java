package io.skep.api.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.exec.TaskContainer;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Filters;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.resource.ObjectLookup;
import io.skep.model.NodeId;
import io.skep.model.UrlText;
import io.skep.state.ReadableViews;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes {@code docker inspect} and {@code docker ps} work for a client with limited rights. */
record ReadableObjects(SwarmView view, Rights rights) {
  private static final Set<String> INSPECT_PATHS =
      Set.of(
          "containers",
          "images",
          "networks",
          "volumes",
          "services",
          "tasks",
          "nodes",
          "plugins",
          "secrets",
          "configs");

  /** Filters that name another container, and so would reveal whether that container exists. */
  private static final Set<String> RELATIVE_FILTERS = Set.of("before", "since");

  /**
   * Throws 404, in place of a denial, if the name belongs to an object of another kind that the
   * client may read. {@code docker inspect} tries one kind after another, and continues only on
   * 404.
   */
  void notFoundIfOtherKind(IncomingRequest request) {
    List<String> path = request.target().segments();
    boolean inspects =
        request.head().method().equals("GET")
            && !path.isEmpty()
            && INSPECT_PATHS.contains(path.getFirst())
            && (path.size() == 2 || (path.size() == 3 && path.getLast().equals("json")));
    if (inspects && mayRead(path.get(1))) {
      throw new ApiException(
          404, "No such " + path.getFirst().replaceFirst("s$", "") + ": " + path.get(1));
    }
  }

  private boolean mayRead(String nameOrId) {
    return Stream.of(
                Kind.SERVICE,
                Kind.NODE,
                Kind.NETWORK,
                Kind.SECRET,
                Kind.CONFIG,
                Kind.CLUSTER_VOLUME)
            .anyMatch(
                kind -> mayRead(kind, () -> LabelledObject.find(view, kind, nameOrId).labels()))
        || mayRead(
            Kind.SERVICE,
            () -> ReadableViews.serviceLabels(view, ObjectLookup.task(view, nameOrId).value()));
  }

  private boolean mayRead(Kind kind, Supplier<Map<String, String>> labels) {
    try {
      return rights.allows(new Action(Verb.READ, kind, labels.get()));
    } catch (ApiException notFound) {
      return false;
    }
  }

  /** Limits {@code docker ps} to the client's task containers, by adding an {@code id} filter. */
  void limitToOwnContainers(IncomingRequest request, Predicate<NodeId> isLocal) {
    Map<String, List<String>> filters = Filters.parse(request.query().text("filters"), 400);
    if (RELATIVE_FILTERS.stream()
        .anyMatch(name -> filters.containsKey(name) || !request.query().text(name).isEmpty())) {
      throw new ApiException(403, "authorization denied: before and since need read:container");
    }
    List<String> idPrefixes = filters.getOrDefault("id", List.of(""));
    List<String> own =
        view.nodes().keySet().stream()
            .filter(isLocal)
            .flatMap(node -> view.tasksOn(node).stream())
            .flatMap(task -> TaskContainer.of(view, task).stream())
            .filter(
                each -> mayRead(Kind.SERVICE, () -> ReadableViews.serviceLabels(view, each.task())))
            .map(TaskContainer::id)
            .filter(id -> idPrefixes.stream().anyMatch(id::startsWith))
            .sorted()
            .toList();
    if (own.isEmpty()) {
      request.respondWith(ApiResponse.json(200, List.of()));
      return;
    }
    ObjectNode limited = Json.object();
    filters.forEach((name, values) -> values.forEach(limited.putArray(name)::add));
    own.forEach(limited.putArray("id")::add);
    StringJoiner query = new StringJoiner("&");
    for (String name : List.of("all", "limit", "size")) {
      request.query().value(name).ifPresent(value -> query.add(name + "=" + UrlText.encode(value)));
    }
    request.replaceQuery(query.add("filters=" + UrlText.encode(limited.toString())).toString());
  }
}
