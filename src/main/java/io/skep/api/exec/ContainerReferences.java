package io.skep.api.exec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.exec.ContainerNames.ResolvedTask;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Filters;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.model.UrlText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites the aliases of task containers, such as {@code web.1}, in a request to this host's
 * Docker Engine, which knows only their IDs and full names. Also rewrites the name of a stack's
 * network if a Compose project's leftover bridge has ("shadows") that name. Methods block.
 */
public record ContainerReferences(ContainerNames names) {
  /** The limit on names resolved in one list, because each may cost a call to the engine. */
  private static final int MAX_NAMES = 100;

  private static final List<String> NAMESPACE_FIELDS = List.of("NetworkMode", "PidMode", "IpcMode");
  private static final String CONTAINER_MODE_PREFIX = "container:";

  /** Matches a filter's regular expression if it is one literal name, with or without anchors. */
  private static final Pattern LITERAL_NAME = Pattern.compile("\\^?(?:/\\??)?([\\w.\\\\-]+)\\$?");

  /** Rewrites an authorized request; throws {@link ApiException} if a task is on another node. */
  public void resolve(IncomingRequest request) throws IOException {
    List<String> path = request.target().segments();
    String route = request.head().method() + " " + String.join("/", path);
    switch (route) {
      case "GET containers/json" -> rewriteFilter(request, "name", ResolvedTask::name);
      // The engine matches name prefixes, so without the task ID this covers replacement tasks too.
      case "GET events" ->
          rewriteFilter(request, "container", task -> task.name().replaceFirst("[^.]*$", ""));
      case "POST containers/create" -> rewriteCreate(request);
      case "POST containers/prune" -> {}
      case "POST commit" ->
          resolveId(request.query().text("container"), false, 404)
              .ifPresent(id -> request.replaceParameter("container", UrlText.encode(id)));
      default -> {
        if (path.size() > 1 && path.getFirst().equals("containers")) {
          rewritePath(request, path);
        } else if (route.matches("POST networks/[^/]+/(dis)?connect")) {
          rewriteConnect(request);
          if (path.getLast().equals("connect")) {
            names
                .shadowedStackNetwork(path.get(1))
                .ifPresent(id -> request.replacePathSegment(1, id));
          }
        }
      }
    }
  }

  private void rewritePath(IncomingRequest request, List<String> path) {
    String operation = path.size() > 2 ? path.get(2) : request.head().method();
    Optional<String> task =
        resolveId(path.get(1), Set.of("DELETE", "rename").contains(operation), 404);
    task.ifPresent(id -> request.replacePathSegment(1, id));
    if (Set.of("start", "restart").contains(operation)) {
      names
          .stoppedService(path.get(1))
          .map(ContainerReferences::serviceStoppedError)
          .or(
              () ->
                  task.isPresent()
                      ? Optional.empty()
                      : names
                          .replacingService(path.get(1))
                          .map(service -> replacedError(path.get(1), service)))
          .ifPresent(request::respondWith);
    }
  }

  private static ApiResponse serviceStoppedError(String service) {
    return ApiResponse.error(
        409, "service %1$s is stopped; to start it, run 'skep start %1$s'".formatted(service));
  }

  private static ApiResponse replacedError(String container, String service) {
    return ApiResponse.error(
        409,
        ("service %2$s has taken the place of container %1$s, which would run beside it with the"
                + " same data; to restart the service, run 'skep restart %2$s'")
            .formatted(container, service));
  }

  private void rewriteConnect(IncomingRequest request) throws IOException {
    if (body(request) instanceof ObjectNode body) {
      resolveId(body.path("Container").asText(), false, 404)
          .ifPresent(id -> request.replaceBody(body.put("Container", id)));
    }
  }

  /** Fails with 400, not 404, because clients take a 404 for a missing image and pull it. */
  private void rewriteCreate(IncomingRequest request) throws IOException {
    JsonNode body = body(request);
    if (!(body.path("HostConfig") instanceof ObjectNode config)) {
      return;
    }
    JsonNode original = body.deepCopy();
    names
        .shadowedStackNetwork(config.path("NetworkMode").asText())
        .ifPresent(id -> config.put("NetworkMode", id));
    if (body.at("/NetworkingConfig/EndpointsConfig") instanceof ObjectNode endpoints) {
      for (String name :
          endpoints.propertyStream().map(Map.Entry::getKey).limit(MAX_NAMES).toList()) {
        names.shadowedStackNetwork(name).ifPresent(id -> endpoints.set(id, endpoints.remove(name)));
      }
    }
    for (String field : NAMESPACE_FIELDS) {
      String mode = config.path(field).asText();
      if (mode.startsWith(CONTAINER_MODE_PREFIX)) {
        resolveId(mode.substring(CONTAINER_MODE_PREFIX.length()), false, 400)
            .ifPresent(id -> config.put(field, CONTAINER_MODE_PREFIX + id));
      }
    }
    rewriteList(config.path("VolumesFrom"), _ -> "");
    // Only on the default bridge; elsewhere a link is just an alias for a name that resolves there.
    if (config.path("NetworkMode").asText().matches("|default|bridge")) {
      rewriteList(config.path("Links"), name -> ":" + name);
    }
    if (!body.equals(original)) {
      request.replaceBody(body);
    }
  }

  /** Replaces the names in a list of {@code NAME} or {@code NAME:SUFFIX} by IDs. */
  private void rewriteList(JsonNode list, UnaryOperator<String> defaultSuffix) {
    if (list instanceof ArrayNode items) {
      for (int i = 0; i < Math.min(items.size(), MAX_NAMES); i++) {
        String item = items.get(i).asText();
        String name = item.replaceFirst(":.*", "");
        String suffix =
            item.equals(name) ? defaultSuffix.apply(name) : item.substring(name.length());
        Optional<String> id = resolveId(name, false, 400);
        if (id.isPresent()) {
          items.set(i, id.get() + suffix);
        }
      }
    }
  }

  /** Adds tasks only for exact names, so that a script that removes {@code shop-*} spares tasks. */
  private void rewriteFilter(
      IncomingRequest request, String key, Function<ResolvedTask, String> toFilterValue) {
    String text = request.query().text("filters");
    if (!text.contains('"' + key + '"')) {
      return;
    }
    Map<String, List<String>> filters = new HashMap<>(Filters.parse(text, 400));
    List<String> values = filters.getOrDefault(key, List.of());
    List<String> all = new ArrayList<>(values);
    values.stream()
        .limit(MAX_NAMES)
        .map(LITERAL_NAME::matcher)
        .filter(Matcher::matches)
        .flatMap(name -> names.resolve(name.group(1).replace("\\", ""), false).stream())
        .forEach(task -> all.add(toFilterValue.apply(task)));
    if (all.size() > values.size()) {
      filters.put(key, all);
      request.replaceParameter("filters", Filters.encode(filters));
    }
  }

  private Optional<String> resolveId(
      String nameOrId, boolean removesOrRenames, int statusIfElsewhere) {
    Optional<ResolvedTask> task = names.resolve(nameOrId, removesOrRenames);
    if (task.isPresent() && !task.get().otherHost().isEmpty()) {
      throw new ApiException(
          statusIfElsewhere,
          "No such container on this host: %s is on %s; run this command there"
              .formatted(nameOrId, task.get().otherHost()));
    }
    return task.filter(it -> !it.name().equals(nameOrId)).map(ResolvedTask::id);
  }

  /** Returns an empty object for a malformed body, so that the engine reports the error. */
  private static JsonNode body(IncomingRequest request) throws IOException {
    var _ = request.body();
    try {
      return request.json();
    } catch (ApiException malformed) {
      return Json.object();
    }
  }
}
