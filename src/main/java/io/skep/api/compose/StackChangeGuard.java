package io.skep.api.compose;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.exec.LocalContainers;
import io.skep.api.exec.TaskContainer;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Filters;
import io.skep.api.http.IncomingRequest;
import io.skep.api.proxy.EngineProxy;
import io.skep.entity.network.Network;
import io.skep.model.UrlText;
import io.skep.model.socket.ComposeChange;
import io.skep.model.socket.HostContainer;
import io.skep.model.socket.LabelFilter;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.ComposeStacks;
import io.skep.state.ReadableViews;
import io.skep.state.Versioned;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Rejects requests of Docker Compose that would change a Skep stack of the project's name. Compose
 * may only create, stop and remove the one-off container of {@code docker compose run}. Blocks.
 * {@link ComposeChange} selects the advice in the error message.
 */
record StackChangeGuard(
    EngineProxy engine,
    ComposeStacks stacks,
    Rights rights,
    IncomingRequest request,
    boolean isCompose1) {
  /** Not 409, because Compose ignores a 409 for a volume or an image, and exits with 0. */
  private static final int FORBIDDEN = 403;

  /** Returns the error response; empty to pass the request on. */
  Optional<ApiResponse> refusal() throws IOException {
    List<String> path = request.target().segments();
    String method = request.head().method();
    if (method.equals("POST") && path.size() == 3 && path.getFirst().equals("containers")) {
      return ComposeChange.ofContainer(path.getLast())
          .flatMap(change -> refuse(change, projectOfContainer(path.get(1))));
    }
    if (isCompose1
        && method.equals("GET")
        && path.size() == 2
        && path.getFirst().equals("networks")) {
      return refuse(ComposeChange.LIST_BY_COMPOSE_1, projectOfReplacedBridge(path.getLast()));
    }
    if (method.equals("DELETE") && path.size() == 2) {
      return refuse(ComposeChange.REMOVE, projectOfObject(path.getFirst(), path.getLast()));
    }
    return switch (method + " " + request.target().path()) {
      case "POST /containers/create" -> checkNewContainer(request.json());
      case "POST /networks/create" -> refuse(ComposeChange.CREATE, project(request.json()));
      case "POST /volumes/create" -> {
        // Only the stack's volumes are refused, because a one-off container may have its own.
        String name = request.json().path("Name").asText();
        yield refuse(
            ComposeChange.CREATE_VOLUME,
            project(request.json()).filter(_ -> stacks.stackMounting(name).isPresent()));
      }
      // Only "compose down" sends this query, and for a stack without containers it may send no
      // write that could be refused.
      case "GET /networks" ->
          refuse(
              ComposeChange.REMOVE,
              labelFilter()
                  .requiredValue(ComposeLabels.NETWORK)
                  .flatMap(_ -> labelFilter().requiredValue(ComposeLabels.PROJECT)));
      // Only Compose v1 gets here; later versions have been answered with the stack's containers.
      case "GET /containers/json" ->
          refuse(
              ComposeChange.LIST_BY_COMPOSE_1, labelFilter().requiredValue(ComposeLabels.PROJECT));
      case "GET /images/json" ->
          refuse(ComposeChange.REMOVE, labelFilter().requiredValue(ComposeLabels.PROJECT));
      default -> Optional.empty();
    };
  }

  private LabelFilter labelFilter() {
    return LabelFilter.of(Filters.parse(request.query().text("filters"), 400));
  }

  private static Optional<String> project(JsonNode created) {
    return Optional.ofNullable(created.path("Labels").path(ComposeLabels.PROJECT).textValue());
  }

  private Optional<String> projectOfContainer(String id) {
    return TaskContainer.withId(stacks.view(), id, _ -> false) // false: no short ID prefixes
        .map(
            it ->
                ReadableViews.serviceLabels(stacks.view(), it.task()).get(ServiceSpec.STACK_LABEL))
        .or(
            () ->
                new LocalContainers(engine)
                    .find(id)
                    .filter(HostContainer::isFromComposeUp)
                    .map(it -> it.label(ComposeLabels.PROJECT)));
  }

  private Optional<String> projectOfObject(String kind, String name) {
    return switch (kind) {
      case "containers" -> projectOfContainer(name);
      case "networks" -> ownerProject(kind, name);
      case "volumes" -> ownerProject(kind, name).or(() -> stacks.stackMounting(name));
      default -> Optional.empty();
    };
  }

  /** Returns the Compose project of a local bridge network with the name of a swarm network. */
  private Optional<String> projectOfReplacedBridge(String name) {
    return Optional.ofNullable(
            new LocalContainers(engine)
                .labelsAt("/networks/" + UrlText.encode(name))
                .get(ComposeLabels.PROJECT))
        .filter(
            _ ->
                stacks.view().shared().networks().values().stream()
                    .anyMatch(it -> it.value().name().equals(name)));
  }

  /** Returns the project or stack that created a network or volume on this host. */
  private Optional<String> ownerProject(String kind, String name) {
    Map<String, String> labels =
        new LocalContainers(engine).labelsAt("/" + kind + "/" + UrlText.encode(name));
    return Optional.ofNullable(labels.get(ComposeLabels.PROJECT))
        .or(() -> Optional.ofNullable(labels.get(ServiceSpec.STACK_LABEL)));
  }

  private Optional<ApiResponse> checkNewContainer(JsonNode container) {
    Optional<String> stack = project(container).filter(stacks::hasStack);
    if (stack.isEmpty()
        || !container.path("Labels").path(ComposeLabels.ONE_OFF).asText().equals("True")) {
      return refuse(ComposeChange.CREATE, stack);
    }
    boolean usesUnattachableNetwork =
        stacks.view().shared().networks().values().stream()
            .map(Versioned::value)
            .filter(network -> network.spec().usesOverlayDriver() && !network.spec().attachable())
            .map(Network::name)
            .anyMatch(
                name ->
                    container.at("/HostConfig/NetworkMode").asText().equals(name)
                        || container.at("/NetworkingConfig/EndpointsConfig").has(name));
    return usesUnattachableNetwork ? refuse(ComposeChange.JOIN_NETWORK, stack) : Optional.empty();
  }

  private Optional<ApiResponse> refuse(ComposeChange change, Optional<String> project) {
    return project
        .filter(stacks::hasStack)
        .map(
            stack ->
                change.isPartOfDown() && hasComposeContainers(stack)
                    ? change.refusalMessage(stack, engine.client().address().toString())
                    : change.refusalMessage(stack))
        .map(message -> ApiResponse.error(FORBIDDEN, message));
  }

  private boolean hasComposeContainers(String stack) {
    return rights.allows(new Action(Verb.READ, Kind.CONTAINER))
        && new LocalContainers(engine)
            .withLabel(ComposeLabels.PROJECT + "=" + stack).stream()
                .anyMatch(HostContainer::isFromComposeUp);
  }
}
