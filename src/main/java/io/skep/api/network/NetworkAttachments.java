package io.skep.api.network;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.TaskLabels;
import io.skep.api.gate.ContainerAttachments;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.JsonContentType;
import io.skep.api.network.AttachableContainers.AddressRequest;
import io.skep.api.proxy.BackingNetworkJson;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.proxy.LocalNetworks.Backing;
import io.skep.entity.network.Network;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects containers to swarm networks, and disconnects them. On the Docker Engine, each swarm
 * network has a backing network with its own name and id. "Attaching" gets an address from the
 * managers. Errors are reported in Docker's order: the container's first, then the network's.
 */
final class NetworkAttachments {
  /** How long a request waits for the managers to release an address. */
  private static final long RELEASE_TIMEOUT_SECONDS = 3;

  private final LocalNetworks localNetworks;
  private final SwarmLifecycle lifecycle;
  private final Function<String, Optional<Network>> findSwarmNetwork;

  NetworkAttachments(
      LocalNetworks localNetworks,
      SwarmLifecycle lifecycle,
      Function<String, Optional<Network>> findSwarmNetwork) {
    this.localNetworks = localNetworks;
    this.lifecycle = lifecycle;
    this.findSwarmNetwork = findSwarmNetwork;
  }

  private record Attachment(@JsonProperty("Container") @Nullable String container) {
    String requireContainer() {
      if (container == null || container.isEmpty()) {
        throw new ApiException(400, "invalid name or ID supplied: \"\"");
      }
      return container;
    }
  }

  /**
   * The container of a request. {@code key} identifies it to the managers, and is its id unless it
   * was created in a swarm network. Its endpoints are keyed by the engine's network names, and
   * cannot change ({@code endpointsFixed}) if it runs or belongs to a task.
   */
  private record Target(
      String id, String name, String key, JsonNode endpoints, boolean endpointsFixed) {}

  CompletionStage<ApiResponse> connect(ApiRequest request) {
    String nameOrId = request.variable("id");
    return localNetworks
        .find(request, nameOrId)
        .thenCompose(
            engineResponse ->
                engineResponse.status() == 404 && mayBeSwarmNetwork(nameOrId)
                    ? inspectContainer(request)
                        .thenCompose(target -> connect(request, nameOrId, target))
                    : localNetworks.forward(request))
        .thenCompose(response -> syncGateway(request, response));
  }

  /** Whether this may be a swarm network. A worker cannot tell, so its managers must decide. */
  private boolean mayBeSwarmNetwork(String nameOrId) {
    return lifecycle.activeSwarm().isPresent()
        ? findSwarmNetwork.apply(nameOrId).isPresent()
        : lifecycle.attachments().isPresent();
  }

  private CompletionStage<Target> inspectContainer(ApiRequest request) {
    JsonContentType.require(request);
    String containerName = DockerMapper.read(request.json(), Attachment.class).requireContainer();
    return localNetworks
        .inspectContainer(request, containerName)
        .thenApply(
            found -> {
              JsonNode container = BackingNetworkJson.parseBody(found);
              if (found.status() != 200) {
                throw new ApiException(found.status(), "No such container: " + containerName);
              }
              String id = container.path("Id").asText();
              JsonNode labels = container.at("/Config/Labels");
              return new Target(
                  id,
                  container.path("Name").asText().replaceFirst("^/", ""),
                  labels.path(TaskLabels.STANDALONE_KEY).asText(id),
                  container.at("/NetworkSettings/Networks"),
                  container.at("/State/Running").asBoolean() || labels.has(TaskLabels.TASK_ID));
            });
  }

  private CompletionStage<ApiResponse> connect(ApiRequest request, String nameOrId, Target target) {
    findSwarmNetwork.apply(nameOrId).ifPresent(NetworkAttachments::requireAttachable);
    ObjectNode endpoint =
        request.json().path("EndpointConfig") instanceof ObjectNode given
            ? given.deepCopy()
            : Json.object();
    return localNetworks
        .findBacking(request, nameOrId)
        .thenCompose(
            backing ->
                backing.filter(existing -> target.endpoints().has(existing.name())).isPresent()
                    ? reconnect(request, backing.get(), target, endpoint)
                    : attach(request, nameOrId, target, endpoint));
  }

  /**
   * Replaces the endpoint settings of a stopped container. Disconnects it first, because the engine
   * and the managers would keep the old settings, and restores those if the new ones are refused.
   */
  private CompletionStage<ApiResponse> reconnect(
      ApiRequest request, Backing backing, Target target, ObjectNode endpoint) {
    if (target.endpointsFixed()) {
      throw new ApiException(
          409, target.name() + " is already attached to network " + backing.swarmName());
    }
    ContainerAttachments attachments =
        lifecycle.attachments().orElseThrow(() -> notFound(backing.swarmName()));
    ObjectNode old = ContainerDescription.settings(target.endpoints().path(backing.name()));
    Supplier<CompletionStage<?>> restore =
        () -> attach(request, backing.swarmId(), target, old).handle((response, failure) -> true);
    // Detach at the managers first, so that nothing changes if they are unreachable.
    return attachments
        .detach(target.id(), backing.swarmId())
        .thenCompose(done -> attachments.detach(target.key(), backing.swarmId()))
        .thenCompose(
            done ->
                localNetworks.disconnect(
                    request, backing.name(), Json.object().put("Container", target.id())))
        .thenCompose(
            disconnected ->
                disconnected.status() != 200
                    ? CompletableFuture.completedFuture(disconnected)
                    : attach(request, backing.swarmId(), target, endpoint))
        .exceptionallyCompose(
            failure -> restore.get().thenCompose(done -> CompletableFuture.failedFuture(failure)))
        .thenCompose(
            response ->
                response.status() == 200
                    ? CompletableFuture.completedFuture(response)
                    : restore.get().thenApply(done -> response));
  }

  private CompletionStage<ApiResponse> attach(
      ApiRequest request, String nameOrId, Target target, ObjectNode endpoint) {
    return new AddressRequest(lifecycle, nameOrId)
        .attach(target.id(), target.name(), "", endpoint)
        .thenCompose(
            allocation ->
                localNetworks
                    .connect(request, allocation.overlay().name(), target.id(), endpoint)
                    .thenCompose(
                        response ->
                            response.status() == 200
                                ? CompletableFuture.completedFuture(ApiResponse.empty(200))
                                : release(target.id(), allocation.overlay().network().id())
                                    .thenApply(released -> response)));
  }

  private static void requireAttachable(Network network) {
    if (!network.spec().attachable()) {
      throw new ApiException(
          500,
          "Could not attach to network "
              + network.name()
              + ": rpc error: code = PermissionDenied desc = network "
              + network.name()
              + " not manually attachable");
    }
  }

  /** Releases an address. If that fails, the node releases it later. */
  private CompletionStage<Boolean> release(String container, String network) {
    return lifecycle
        .attachments()
        .<CompletionStage<Boolean>>map(
            attachments ->
                attachments
                    .detach(container, network)
                    .handle((done, failure) -> failure == null)
                    .toCompletableFuture()
                    .completeOnTimeout(false, RELEASE_TIMEOUT_SECONDS, TimeUnit.SECONDS))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  CompletionStage<ApiResponse> disconnect(ApiRequest request) {
    String nameOrId = request.variable("id");
    return findBackingNetwork(request, nameOrId)
        .thenCompose(
            backing ->
                backing.isPresent()
                    ? request.json().path("Force").asBoolean()
                        ? forceDisconnect(request, backing.get())
                        : inspectContainer(request)
                            .thenCompose(it -> disconnect(request, backing.get(), it))
                    : findSwarmNetwork.apply(nameOrId).isPresent()
                        ? inspectContainer(request).thenApply(existing -> throwNotFound(nameOrId))
                        : localNetworks.forward(request))
        .thenCompose(response -> syncGateway(request, response));
  }

  /**
   * Finds the backing network to disconnect from. If a local network has the same name as a swarm
   * network, the name means the swarm network only if the container is connected to that.
   */
  private CompletionStage<Optional<Backing>> findBackingNetwork(
      ApiRequest request, String nameOrId) {
    return localNetworks
        .listBacking(request)
        .thenCompose(
            all ->
                all.stream()
                    .filter(
                        each -> each.swarmName().equals(nameOrId) && !each.name().equals(nameOrId))
                    .findFirst()
                    .map(sameName -> backingIfConnected(request, sameName))
                    .orElseGet(() -> localNetworks.findBacking(request, nameOrId)));
  }

  private CompletionStage<Optional<Backing>> backingIfConnected(
      ApiRequest request, Backing backing) {
    return inspectContainer(request)
        .handle(
            (target, unknown) ->
                Optional.of(backing)
                    .filter(it -> target != null && target.endpoints().has(it.name())));
  }

  /** After a successful change, connects or disconnects {@code docker_gwbridge} as needed. */
  private CompletionStage<ApiResponse> syncGateway(ApiRequest request, ApiResponse response) {
    Optional<ContainerAttachments> attachments = lifecycle.attachments();
    return response.status() == 200 && attachments.isPresent()
        ? attachments
            .get()
            .onNetworksChanged(
                DockerMapper.read(request.json(), Attachment.class).requireContainer())
            .thenApply(done -> response)
        : CompletableFuture.completedFuture(response);
  }

  /** Also removes the leftover endpoint of a container that no longer exists. */
  private CompletionStage<ApiResponse> forceDisconnect(ApiRequest request, Backing backing) {
    return inspectContainer(request)
        .thenApply(Optional::of)
        .exceptionally(unknown -> Optional.empty())
        .thenCompose(
            target ->
                target.isPresent()
                    ? disconnect(request, backing, target.get())
                    : localNetworks.disconnect(request, backing.name(), request.json()));
  }

  private static ApiResponse throwNotFound(String network) {
    throw notFound(network);
  }

  private static ApiException notFound(String network) {
    return new ApiException(404, "network " + network + " not found");
  }

  private CompletionStage<ApiResponse> disconnect(
      ApiRequest request, Backing backing, Target target) {
    return localNetworks
        .disconnect(request, backing.name(), request.json())
        .thenCompose(
            response ->
                response.status() == 200
                    ? release(target.id(), backing.swarmId())
                        .thenCompose(
                            released ->
                                target.key().equals(target.id())
                                    ? CompletableFuture.completedFuture(released)
                                    : release(target.key(), backing.swarmId()))
                        .thenApply(released -> response)
                    : CompletableFuture.completedFuture(response));
  }
}
