package io.skep.api.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.EngineOverlay;
import io.skep.agent.engine.NodeResolver;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import io.skep.api.gate.ContainerAttachments;
import io.skep.api.gate.ContainerAttachments.Allocation;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.proxy.BackingNetworkJson;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalNetworks;
import io.skep.model.Failures;
import io.skep.model.spec.DualStack;
import io.skep.protocol.OverlayAttachment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Creates standalone containers in swarm networks, as for {@code docker run --network}. The
 * managers allocate the container's address, and the engine gets it as a static address, so the
 * container keeps it for its lifetime, even across restarts of its host.
 */
public final class AttachableContainers {
  private static final Set<String> BUILT_IN_NETWORKS =
      Set.of("", "default", "bridge", "host", "none");

  private static final String NETWORK_MODE = "/HostConfig/NetworkMode";
  private static final String ENDPOINTS = "/NetworkingConfig/EndpointsConfig";

  private final LocalNetworks localNetworks;
  private final SwarmLifecycle lifecycle;
  private final ManagerGate gate;

  public AttachableContainers(EngineProxy engineProxy, SwarmLifecycle lifecycle) {
    this.localNetworks = new LocalNetworks(engineProxy);
    this.lifecycle = lifecycle;
    this.gate = new ManagerGate(lifecycle);
  }

  /** Handles {@code POST /containers/{id}/start}. */
  public CompletionStage<ApiResponse> start(ApiRequest request) {
    return lifecycle
        .attachments()
        .map(attachments -> attachments.prepareStart(request.variable("id")))
        .orElseGet(() -> CompletableFuture.completedFuture(null))
        .thenCompose(prepared -> localNetworks.forward(request));
  }

  /** Wraps the handler of {@code POST /containers/create}. */
  public Handler withSwarmNetworks(Handler createHandler) {
    return request -> {
      boolean notInSwarm = lifecycle.activeSwarm().isEmpty() && !gate.isWorker();
      Set<String> networkNames =
          notInSwarm || request.body().isEmpty() ? Set.of() : networkNames(request.json());
      return networkNames.isEmpty()
          ? createHandler.handle(request)
          : missingOnEngine(request, networkNames)
              .thenCompose(
                  swarmNetworks ->
                      swarmNetworks.isEmpty()
                          ? createHandler.handle(request)
                          : new Creation(request, createHandler).createIn(swarmNetworks));
    };
  }

  private static Set<String> networkNames(JsonNode container) {
    Set<String> names = new TreeSet<>();
    names.add(container.at(NETWORK_MODE).asText(""));
    container.at(ENDPOINTS).fieldNames().forEachRemaining(names::add);
    names.removeIf(name -> BUILT_IN_NETWORKS.contains(name) || name.startsWith("container:"));
    return names;
  }

  /** Returns the named networks that the engine does not have, which may be swarm networks. */
  private CompletionStage<List<String>> missingOnEngine(
      ApiRequest request, Set<String> networkNames) {
    CompletionStage<List<String>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (String name : networkNames) {
      all =
          all.thenCombine(
              localNetworks.find(request, name),
              (list, engineResponse) -> {
                if (engineResponse.status() == 404) {
                  list.add(name);
                }
                return list;
              });
    }
    return all;
  }

  /**
   * Leaves an unknown network to the engine, which refuses to start the container. A 404 on create
   * would make clients assume a missing image and pull it.
   */
  private static CompletionStage<Optional<Allocation>> ignoreNotFound(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return cause instanceof ApiException refusal && refusal.status() == 404
        ? CompletableFuture.completedFuture(Optional.empty())
        : CompletableFuture.failedFuture(cause);
  }

  /** The creation of one container. A random key identifies it, as it has no ID yet. */
  private final class Creation {
    private final ApiRequest request;
    private final Handler createHandler;
    private final ObjectNode container;
    private final String containerKey = UUID.randomUUID().toString();
    private final List<EngineOverlay> attached = new ArrayList<>();

    Creation(ApiRequest request, Handler createHandler) {
      this.request = request;
      this.createHandler = createHandler;
      this.container = request.json().deepCopy();
    }

    CompletionStage<ApiResponse> createIn(List<String> networks) {
      CompletionStage<Void> all = CompletableFuture.completedFuture(null);
      for (String network : networks) {
        all = all.thenCompose(before -> attach(network));
      }
      return all.thenCompose(
              done -> createHandler.handle(request.withBody(Json.line(withResolver()))))
          .thenCompose(this::connectGateway)
          .thenApply(
              response -> {
                if (response.status() != 201) {
                  release();
                }
                return response;
              })
          .whenComplete(
              (response, failure) -> {
                if (failure != null) {
                  release();
                }
              });
    }

    private CompletionStage<Void> attach(String network) {
      ObjectNode endpoints = container.withObject(ENDPOINTS);
      ObjectNode endpoint =
          endpoints.remove(network) instanceof ObjectNode given ? given : Json.object();
      String name = request.query().text("name");
      String hostname = container.path("Hostname").asText("");
      return new AddressRequest(lifecycle, network)
          .attach(
              containerKey,
              name.isEmpty() ? containerKey.substring(0, 12) : name,
              hostname,
              endpoint)
          .thenApply(Optional::of)
          .exceptionallyCompose(AttachableContainers::ignoreNotFound)
          .thenAccept(
              found -> {
                if (found.isEmpty()) {
                  endpoints.set(network, endpoint);
                  return;
                }
                attached.add(found.get().overlay());
                String engineName = found.get().overlay().name();
                endpoints.set(engineName, endpoint);
                if (container.at(NETWORK_MODE).asText("").equals(network)) {
                  container.withObject("/HostConfig").put("NetworkMode", engineName);
                }
              });
    }

    /** Returns the container config; an attached container gets this node's DNS resolver. */
    private ObjectNode withResolver() {
      if (!attached.isEmpty()) {
        // The last argument: whether the container also has networks that are not the swarm's.
        NodeResolver.addTo(container, attached, container.at(ENDPOINTS).size() > attached.size());
        container.withObjectProperty("Labels").put(TaskLabels.STANDALONE_KEY, containerKey);
      }
      return container;
    }

    /** Connects the new container to {@code docker_gwbridge}; removes the container on failure. */
    private CompletionStage<ApiResponse> connectGateway(ApiResponse created) {
      Optional<ContainerAttachments> attachments = lifecycle.attachments();
      if (created.status() != 201 || attached.isEmpty() || attachments.isEmpty()) {
        return CompletableFuture.completedFuture(created);
      }
      String id = BackingNetworkJson.parseBody(created).path("Id").asText();
      return attachments
          .get()
          .onNetworksChanged(id)
          .thenApply(done -> created)
          .exceptionallyCompose(
              failure ->
                  localNetworks
                      .removeContainer(request, id)
                      .thenCompose(removed -> CompletableFuture.failedFuture(failure)));
    }

    private void release() {
      lifecycle
          .attachments()
          .ifPresent(
              attachments ->
                  attached.forEach(each -> attachments.detach(containerKey, each.network().id())));
    }
  }

  record AddressRequest(SwarmLifecycle lifecycle, String network) {
    /**
     * Adds the address that the managers allocate to the container's endpoint settings, which may
     * request an address, and aliases (these are hidden from the engine). {@code hostname} is the
     * one that the user gave a new container; otherwise empty.
     */
    CompletionStage<Allocation> attach(
        String containerKey, String name, String hostname, ObjectNode endpoint) {
      ContainerAttachments attachments =
          lifecycle
              .attachments()
              .orElseThrow(() -> new ApiException(404, "network " + network + " not found"));
      List<String> aliases = new ArrayList<>();
      endpoint.path("Aliases").forEach(alias -> aliases.add(alias.asText()));
      ContainerDescription.stashAliases(endpoint, aliases);
      if (!hostname.isEmpty()) {
        aliases.add(hostname);
      }
      String requestedIp = endpoint.at("/IPAMConfig/IPv4Address").asText("");
      return attachments
          .attach(containerKey, name, network, aliases, requestedIp.isEmpty() ? null : requestedIp)
          .thenApply(
              allocation -> {
                OverlayAttachment attachment = allocation.attachment();
                String ip = OverlayNames.ip(attachment);
                String ipv6 = DualStack.ipv6(attachment.network().pools(), ip);
                ObjectNode ipam = endpoint.putObject("IPAMConfig").put("IPv4Address", ip);
                if (!ipv6.isEmpty()) {
                  ipam.put("IPv6Address", ipv6);
                }
                endpoint.put("MacAddress", OverlayNames.mac(ip));
                return allocation;
              });
    }
  }
}
