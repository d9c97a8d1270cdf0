package io.skep.api.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.exec.LocalContainers;
import io.skep.api.exec.NodeEngines;
import io.skep.api.exec.TaskContainer;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Filters;
import io.skep.api.http.Json;
import io.skep.api.http.Query;
import io.skep.api.http.RequestTarget;
import io.skep.api.proxy.EngineClient;
import io.skep.api.proxy.EngineProxy;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.address.PublishLabels;
import io.skep.model.address.PublishScope;
import io.skep.model.socket.HostContainer;
import io.skep.model.socket.LabelFilter;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.PortConfig;
import io.skep.state.ComposeStacks;
import io.skep.state.Endpoints;
import io.skep.state.ReadableViews;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.pekko.util.ByteString;

/**
 * Answers Docker Compose's {@code GET /containers/json} for a stack. Lists the current container of
 * each slot (replica), from all nodes that are up, and hides the stopped Compose containers that
 * the stack has replaced. The view is the swarm's state. Methods block.
 */
record ProjectList(NodeEngines engines, EngineProxy engine, ComposeStacks stacks, Rights rights) {
  private static final int MAX_CONCURRENT_NODES = 16;

  /** Returns the list; empty unless Compose asks for a stack, or for all projects. */
  Optional<ApiResponse> respond(RequestTarget target) {
    Query query = Query.parse(target.rawQuery());
    Map<String, List<String>> filters = Filters.parse(query.text("filters"), 400);
    LabelFilter labels = LabelFilter.of(filters);
    List<ServiceId> services =
        labels
            .requiredValue(ComposeLabels.PROJECT)
            .map(stacks::services)
            .orElse(labels.terms().contains(ComposeLabels.PROJECT) ? stacks.services() : List.of());
    if (services.isEmpty() || !filters.keySet().equals(Set.of("label"))) {
      return Optional.empty();
    }
    List<JsonNode> all = new ArrayList<>();
    if (rights.allows(new Action(Verb.READ, Kind.CONTAINER))) {
      all.addAll(standaloneContainers(target));
    }
    SwarmView view = stacks.view();
    List<TaskContainer> matching =
        services.stream()
            .filter(this::mayRead)
            .flatMap(service -> TaskContainer.current(view, service).stream())
            .filter(each -> stacks.labels(each.task()).filter(labels::matches).isPresent())
            .toList();
    List<TaskContainer> reachable =
        matching.stream()
            .filter(each -> view.node(each.node()).filter(it -> !it.value().isDown()).isPresent())
            .toList();
    // Fail, because an empty list would look like a project without containers or logs.
    if (reachable.isEmpty()
        && !matching.isEmpty()
        && labels.requiredValue(ComposeLabels.PROJECT).isPresent()) {
      throw new ApiException(
          502, "the node of %s is down".formatted(stacks.displayName(matching.getFirst().task())));
    }
    reachable.stream().collect(Collectors.groupingBy(TaskContainer::node)).entrySet().stream()
        .gather(
            Gatherers.mapConcurrent(
                MAX_CONCURRENT_NODES,
                on -> containersOn(on.getKey(), on.getValue(), query.flag("all"))))
        .forEach(all::addAll);
    return Optional.of(ApiResponse.json(200, all));
  }

  private boolean mayRead(ServiceId id) {
    return stacks.view().service(id).stream()
        .map(service -> service.value().spec().labels())
        .anyMatch(labels -> rights.allows(new Action(Verb.READ, Kind.SERVICE, labels)));
  }

  private List<JsonNode> standaloneContainers(RequestTarget target) {
    ApiVersion version = target.version().orElse(ApiVersion.MAXIMUM);
    return entries(ApiException.await(engine.get(version, "/containers/json?" + target.rawQuery())))
        .stream()
        .filter(
            entry -> {
              HostContainer container = LocalContainers.fromListEntry(entry);
              return container.service().isEmpty()
                  && (container.running() || stacks.replacingService(container).isEmpty());
            })
        .toList();
  }

  /** Queries the node's Docker Engine, because only it knows a container's health and uptime. */
  private List<JsonNode> containersOn(
      NodeId node, List<TaskContainer> tasks, boolean includeStopped) {
    String filters = Filters.encode(Map.of("id", tasks.stream().map(TaskContainer::id).toList()));
    List<JsonNode> listed =
        entries(
            EngineClient.call(
                engines.of(node),
                "GET",
                "/containers/json?all=%s&filters=%s".formatted(includeStopped, filters),
                ByteString.emptyByteString()));
    return tasks.stream()
        .flatMap(
            task ->
                listed.stream()
                    .filter(entry -> entry.path("Id").asText().equals(task.id()))
                    .limit(1)
                    .map(entry -> asComposeContainer((ObjectNode) entry, task.task())))
        .toList();
  }

  private JsonNode asComposeContainer(ObjectNode entry, Task task) {
    entry.putArray("Names").add("/" + stacks.displayName(task));
    ObjectNode labels = entry.withObject("/Labels", JsonNode.OverwriteMode.ALL, true);
    stacks.labels(task).orElseThrow().forEach(labels::put);
    ArrayNode ports = entry.withArray("/Ports", JsonNode.OverwriteMode.ALL, true);
    PublishLabels publishing = PublishLabels.of(ReadableViews.serviceLabels(stacks.view(), task));
    stacks.view().shared().addresses().of(task.serviceId()).stream()
        .flatMap(addresses -> addresses.ports().stream())
        .filter(Endpoints::isIngress)
        .forEach(port -> publish(ports, port, publishing.scope(port)));
    return entry;
  }

  /** Lists a routing-mesh port as published on the scope's addresses; the engine says "exposed". */
  private static void publish(ArrayNode ports, PortConfig port, PublishScope scope) {
    String protocol = Objects.requireNonNullElse(port.protocol(), "tcp");
    ports.removeIf(
        it ->
            !it.has("PublicPort")
                && it.path("PrivatePort").asLong() == port.targetPort()
                && it.path("Type").asText().equals(protocol));
    for (String cidr : scope.cidrs()) {
      ports
          .addObject()
          .put("IP", cidr.replaceFirst("/.*", ""))
          .put("PrivatePort", port.targetPort())
          .put("PublicPort", port.publishedPort())
          .put("Type", protocol);
    }
  }

  private static List<JsonNode> entries(EngineClient.Response response) {
    try {
      JsonNode body = Json.tree(response.body());
      if (response.head().status() != 200) {
        throw new ApiException(response.head().status(), body.path("message").asText());
      }
      return body.valueStream().toList();
    } catch (IOException malformed) {
      throw new ApiException(502, "the engine's answer is no JSON: " + malformed.getMessage());
    }
  }
}
