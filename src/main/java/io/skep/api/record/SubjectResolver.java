package io.skep.api.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.agent.engine.TaskLabels;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Json;
import io.skep.api.proxy.EngineClient;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.resource.ObjectLookup;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the name or ID in a request to the object that it refers to, for the audit log. Runs
 * before the request is executed, because the request may remove the object.
 */
final class SubjectResolver {
  private static final Logger LOG = LoggerFactory.getLogger(SubjectResolver.class);

  /** Short, because Docker Engine may hang on the very container that the client wants to kill. */
  private static final long TIMEOUT_SECONDS = 5;

  /** The object that a request refers to; unknown fields are empty. */
  record Subject(String name, String id, String task, String service, String serviceName) {
    static Subject named(String name, String id) {
      return new Subject(name, id, "", "", "");
    }
  }

  private final EngineProxy engine;
  private final SwarmLifecycle lifecycle;

  SubjectResolver(EngineProxy engine, SwarmLifecycle lifecycle) {
    this.engine = engine;
    this.lifecycle = lifecycle;
  }

  /** Returns the object; if it is not found, the result has only the requested name. */
  Subject find(String kind, String nameOrId) {
    Optional<Subject> found =
        nameOrId.isEmpty()
            ? Optional.empty()
            : switch (kind) {
              case "container" ->
                  inspect("/containers/", nameOrId, "/json").map(SubjectResolver::container);
              case "image" -> inspect("/images/", nameOrId, "/json").map(it -> image(nameOrId, it));
              case "network" -> swarmNetwork(nameOrId).or(() -> localNetwork(nameOrId));
              // The stored logs of a service's failed tasks.
              case "last output" -> service(nameOrId);
              default -> Optional.empty();
            };
    return found.orElseGet(() -> Subject.named(nameOrId, ""));
  }

  private static Subject container(JsonNode json) {
    JsonNode labels = json.path("Config").path("Labels");
    String task = TaskLabels.taskId(json.path("Name"), labels);
    String name = json.path("Name").asText().replaceFirst("^/", "");
    String id = json.path("Id").asText();
    // Check the name too: an image committed from a task passes its labels to other containers.
    return task.isEmpty() || !name.endsWith("." + task)
        ? Subject.named(name, id)
        : new Subject(
            name,
            id,
            task,
            labels.path(TaskLabels.SERVICE_ID).asText(),
            labels.path(TaskLabels.SERVICE_NAME).asText());
  }

  private static Subject image(String nameOrId, JsonNode json) {
    String id = json.path("Id").asText().replaceFirst("^sha256:", "");
    boolean byId = id.startsWith(nameOrId.replaceFirst("^sha256:", ""));
    return Subject.named(byId ? json.path("RepoTags").path(0).asText(nameOrId) : nameOrId, id);
  }

  private Optional<Subject> localNetwork(String nameOrId) {
    return inspect("/networks/", nameOrId, "")
        .map(it -> Subject.named(it.path("Name").asText(), it.path("Id").asText()));
  }

  /** Finds a swarm network by its name or at least 12 characters of its ID; empty on workers. */
  Optional<Subject> swarmNetwork(String nameOrId) {
    return view().stream()
        .flatMap(view -> view.shared().networks().entrySet().stream())
        .filter(each -> !each.getValue().value().spec().predefined()) // not host or bridge
        .map(each -> Subject.named(each.getValue().value().name(), each.getKey().value()))
        .filter(
            it ->
                it.name().equals(nameOrId)
                    || (nameOrId.length() >= 12 && it.id().startsWith(nameOrId)))
        .findFirst();
  }

  private Optional<Subject> service(String nameOrId) {
    try {
      return view()
          .map(view -> ObjectLookup.service(view, nameOrId))
          .map(it -> new Subject(it.value().name(), "", "", it.id().value(), it.value().name()));
    } catch (ApiException missing) {
      return Optional.empty();
    }
  }

  private Optional<SwarmView> view() {
    return lifecycle.activeSwarm().map(swarm -> swarm.view().current());
  }

  Map<String, String> containerNamesById() {
    Map<String, String> names = new HashMap<>();
    for (JsonNode each : read("/containers/json?all=1").orElse(MissingNode.getInstance())) {
      names.put(each.path("Id").asText(), each.at("/Names/0").asText().replaceFirst("^/", ""));
    }
    return names;
  }

  private Optional<JsonNode> inspect(String pathPrefix, String name, String pathSuffix) {
    String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("%2F", "/");
    return read(pathPrefix + encoded + pathSuffix).filter(json -> json.has("Id"));
  }

  private Optional<JsonNode> read(String path) {
    try {
      EngineClient.Response response =
          engine
              .get(ApiVersion.MAXIMUM, path)
              .toCompletableFuture()
              .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return response.head().status() == 200
          ? Optional.of(Json.tree(response.body()))
          : Optional.empty();
    } catch (ExecutionException | TimeoutException | IOException e) {
      LOG.debug("a record lacks the names from {}: {}", path, e.toString());
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
