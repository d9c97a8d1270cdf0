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
import io.skep.api.json.JsonType;
import io.skep.api.network.AttachableContainers.Attaching;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.proxy.LocalNetworks.Made;
import io.skep.api.proxy.MadeNetwork;
import io.skep.entity.network.Network;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects containers to swarm networks, and disconnects them. On the engine, each swarm network
 * has a backing network with its own name and id. Errors are reported in Docker's order: first
 * those of the container, then those of the network.
 */
final class NetworkAttachments {
  /** How long a request waits for the managers to release an address. */
  private static final long PATIENCE_SECONDS = 3;

  private final LocalNetworks local;
  private final SwarmLifecycle lifecycle;
  private final Function<String, Optional<Network>> networks;

  NetworkAttachments(
      LocalNetworks local, SwarmLifecycle lifecycle, Function<String, Optional<Network>> networks) {
    this.local = local;
    this.lifecycle = lifecycle;
    this.networks = networks;
  }

  private record Attachment(@JsonProperty("Container") @Nullable String container) {
    String named() {
      if (container == null || container.isEmpty()) {
        throw new ApiException(400, "invalid name or ID supplied: \"\"");
      }
      return container;
    }
  }

  /**
   * The container of a request.
   *
   * @param key identifies it to the managers; its id unless it was created in a swarm network
   * @param networks its endpoints, by the names of their networks on the engine
   * @param settled whether it runs or belongs to a task, so that its endpoints cannot change
   */
  private record Target(String id, String name, String key, JsonNode networks, boolean settled) {}

  CompletionStage<ApiResponse> connect(ApiRequest request) {
    String asked = request.variable("id");
    return local
        .find(request, asked)
        .thenCompose(
            engines ->
                engines.status() == 404 && mayBeOurs(asked)
                    ? container(request).thenCompose(target -> connect(request, asked, target))
                    : local.answer(request))
        .thenCompose(answer -> followed(request, answer));
  }

  /** Whether this may be a swarm network. A worker cannot tell, so its managers must decide. */
  private boolean mayBeOurs(String asked) {
    return lifecycle.manager().isPresent()
        ? networks.apply(asked).isPresent()
        : lifecycle.attachments().isPresent();
  }

  private CompletionStage<Target> container(ApiRequest request) {
    JsonType.require(request);
    String named = DockerMapper.read(request.json(), Attachment.class).named();
    return local
        .container(request, named)
        .thenApply(
            found -> {
              JsonNode container = MadeNetwork.tree(found);
              if (found.status() != 200) {
                throw new ApiException(found.status(), "No such container: " + named);
              }
              String id = container.path("Id").asText();
              JsonNode labels = container.at("/Config/Labels");
              return new Target(
                  id,
                  container.path("Name").asText().replaceFirst("^/", ""),
                  labels.path(TaskLabels.CONTAINER).asText(id),
                  container.at("/NetworkSettings/Networks"),
                  container.at("/State/Running").asBoolean() || labels.has(TaskLabels.TASK_ID));
            });
  }

  private CompletionStage<ApiResponse> connect(ApiRequest request, String asked, Target target) {
    networks.apply(asked).ifPresent(NetworkAttachments::requireAttachable);
    ObjectNode endpoint =
        request.json().path("EndpointConfig") instanceof ObjectNode given
            ? given.deepCopy()
            : Json.object();
    return local
        .madeFor(request, asked)
        .thenCompose(
            made ->
                made.filter(there -> target.networks().has(there.name())).isPresent()
                    ? reconnect(request, made.get(), target, endpoint)
                    : attach(request, asked, target, endpoint));
  }

  /**
   * Replaces the endpoint settings of a stopped container. Disconnects it first, because the engine
   * and the managers would keep the old settings, and restores those if the new ones are refused.
   */
  private CompletionStage<ApiResponse> reconnect(
      ApiRequest request, Made made, Target target, ObjectNode endpoint) {
    if (target.settled()) {
      throw new ApiException(
          409, target.name() + " is already attached to network " + made.swarmName());
    }
    ContainerAttachments ours =
        lifecycle.attachments().orElseThrow(() -> notFound(made.swarmName()));
    ObjectNode old = ShownContainer.settings(target.networks().path(made.name()));
    Supplier<CompletionStage<?>> restore =
        () -> attach(request, made.swarmId(), target, old).handle((answer, failure) -> true);
    // Detach at the managers first, so that nothing changes if they are unreachable.
    return ours.detach(target.id(), made.swarmId())
        .thenCompose(done -> ours.detach(target.key(), made.swarmId()))
        .thenCompose(
            done ->
                local.disconnect(request, made.name(), Json.object().put("Container", target.id())))
        .thenCompose(
            left ->
                left.status() != 200
                    ? CompletableFuture.completedFuture(left)
                    : attach(request, made.swarmId(), target, endpoint))
        .exceptionallyCompose(
            failure -> restore.get().thenCompose(done -> CompletableFuture.failedFuture(failure)))
        .thenCompose(
            answer ->
                answer.status() == 200
                    ? CompletableFuture.completedFuture(answer)
                    : restore.get().thenApply(done -> answer));
  }

  private CompletionStage<ApiResponse> attach(
      ApiRequest request, String asked, Target target, ObjectNode endpoint) {
    return new Attaching(lifecycle, asked)
        .attach(target.id(), target.name(), "", endpoint)
        .thenCompose(
            place ->
                local
                    .connect(request, place.overlay().name(), target.id(), endpoint)
                    .thenCompose(
                        answer ->
                            answer.status() == 200
                                ? CompletableFuture.completedFuture(ApiResponse.empty(200))
                                : release(target.id(), place.overlay().network().id())
                                    .thenApply(released -> answer)));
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
            ours ->
                ours.detach(container, network)
                    .handle((done, failure) -> failure == null)
                    .toCompletableFuture()
                    .completeOnTimeout(false, PATIENCE_SECONDS, TimeUnit.SECONDS))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  CompletionStage<ApiResponse> disconnect(ApiRequest request) {
    String asked = request.variable("id");
    return left(request, asked)
        .thenCompose(
            made ->
                made.isPresent()
                    ? request.json().path("Force").asBoolean()
                        ? forced(request, made.get())
                        : container(request).thenCompose(it -> disconnect(request, made.get(), it))
                    : networks.apply(asked).isPresent()
                        ? container(request).thenApply(there -> notConnected(asked))
                        : local.answer(request))
        .thenCompose(answer -> followed(request, answer));
  }

  /**
   * Finds the backing network to disconnect from. If a local network has the same name as a swarm
   * network, the name means the swarm network only if the container is connected to that.
   */
  private CompletionStage<Optional<Made>> left(ApiRequest request, String asked) {
    return local
        .allMade(request)
        .thenCompose(
            all ->
                all.stream()
                    .filter(each -> each.swarmName().equals(asked) && !each.name().equals(asked))
                    .findFirst()
                    .map(twin -> ifMember(request, twin))
                    .orElseGet(() -> local.madeFor(request, asked)));
  }

  private CompletionStage<Optional<Made>> ifMember(ApiRequest request, Made made) {
    return container(request)
        .handle(
            (target, unknown) ->
                Optional.of(made).filter(it -> target != null && target.networks().has(it.name())));
  }

  /** After a successful change, connects or disconnects the gateway network as needed. */
  private CompletionStage<ApiResponse> followed(ApiRequest request, ApiResponse answer) {
    Optional<ContainerAttachments> ours = lifecycle.attachments();
    return answer.status() == 200 && ours.isPresent()
        ? ours.get()
            .rewired(DockerMapper.read(request.json(), Attachment.class).named())
            .thenApply(done -> answer)
        : CompletableFuture.completedFuture(answer);
  }

  /** Also removes the leftover endpoint of a container that no longer exists. */
  private CompletionStage<ApiResponse> forced(ApiRequest request, Made made) {
    return container(request)
        .thenApply(Optional::of)
        .exceptionally(unknown -> Optional.empty())
        .thenCompose(
            target ->
                target.isPresent()
                    ? disconnect(request, made, target.get())
                    : local.disconnect(request, made.name(), request.json()));
  }

  private static ApiResponse notConnected(String network) {
    throw notFound(network);
  }

  private static ApiException notFound(String network) {
    return new ApiException(404, "network " + network + " not found");
  }

  private CompletionStage<ApiResponse> disconnect(ApiRequest request, Made made, Target target) {
    return local
        .disconnect(request, made.name(), request.json())
        .thenCompose(
            answer ->
                answer.status() == 200
                    ? release(target.id(), made.swarmId())
                        .thenCompose(
                            released ->
                                target.key().equals(target.id())
                                    ? CompletableFuture.completedFuture(released)
                                    : release(target.key(), made.swarmId()))
                        .thenApply(released -> answer)
                    : CompletableFuture.completedFuture(answer));
  }
}
