package io.skep.agent.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.agent.docker.image.DockerExchange;
import io.skep.agent.engine.Confinement;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerUsage;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineEvent;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EngineException.Kind;
import io.skep.agent.engine.EngineOverlay;
import io.skep.agent.engine.EnginePlugin;
import io.skep.agent.engine.EngineWatcher;
import io.skep.agent.engine.ImageExchange;
import io.skep.agent.engine.ImageStore;
import io.skep.agent.engine.LogRequest;
import io.skep.agent.engine.LogSink;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.engine.VolumeStore;
import io.skep.agent.routes.HostRoutes;
import io.skep.model.NodeId;
import io.skep.model.UrlText;
import io.skep.model.image.PinnedImage;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.Ending;
import io.skep.model.spec.container.ImageName;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.OverlayNetwork;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A Docker Engine, reached over a unix socket or TCP. Thread-safe. */
public final class DockerEngine implements Engine, NetworkEngine, Closeable {
  private static final String EVENT_FILTERS =
      "{\"type\":[\"container\"],\"label\":[\""
          + TaskLabels.TASK_ID
          + "\"],"
          + "\"event\":[\"start\",\"die\",\"oom\",\"destroy\",\"health_status\"]}";

  private final EngineApi api;
  private final VolumeStore volumes;
  private final boolean local; // whether the engine runs on this host
  private final List<GenericResource> genericResources;
  private final ManagedNetworks managedNetworks; // the engine networks that Skep creates
  private final ContainerNetworking networking;
  private final GatewayEndpoints gateways; // containers' endpoints in docker_gwbridge
  private final NetworkedContainers networkedContainers;
  private final ExitCauseDetector exitCauseDetector;
  private final UsageReader usage;
  private final DockerExchange imageExchange; // exports and imports images
  private final HostRoutes routes = new HostRoutes();

  /** User namespace and SELinux settings. Cached until an engine restart ends the event stream. */
  private volatile @Nullable Confinement confinement;

  /** Creates a client for {@code unix:///path} or {@code tcp://host:port}; connects lazily. */
  public DockerEngine(URI address) {
    this(address, List.of());
  }

  /** Creates a client. Non-empty {@code resources} replace the engine's generic resources. */
  public DockerEngine(URI address, List<GenericResource> genericResources) {
    this.genericResources = List.copyOf(genericResources);
    this.local = "unix".equals(address.getScheme());
    api = new EngineApi(address);
    volumes = new DockerVolumes(api, address);
    usage = new UsageReader(api, local);
    imageExchange = new DockerExchange(new EngineImageRoutes(api), local);
    exitCauseDetector = new ExitCauseDetector(api);
    EngineNetworks engineNetworks = new EngineNetworks(api);
    managedNetworks =
        new ManagedNetworks(
            engineNetworks,
            new BridgeSubnets(engineNetworks, local ? HostRoutes::routesAndPeers : List::of));
    gateways = new GatewayEndpoints(api, engineNetworks, managedNetworks);
    networking = new ContainerNetworking(engineNetworks, managedNetworks, gateways);
    networkedContainers = new NetworkedContainers(api, engineNetworks);
  }

  @Override
  public NodeDescription describe() {
    NodeDescription node =
        NodeReader.read(
            api.get("/info", QueryString.NONE), getListOrEmpty("/plugins"), genericResources);
    return local ? node.withRoutes(routes.read(() -> getListOrEmpty("/networks"))) : node;
  }

  @Override
  public List<EnginePlugin> plugins() {
    return PluginReader.read(api.get("/plugins", QueryString.NONE));
  }

  @Override
  public boolean hasVolumes() {
    return true;
  }

  @Override
  public VolumeStore volumes() {
    return volumes;
  }

  @Override
  public String dataRoot() {
    return api.get("/info", QueryString.NONE).path("DockerRootDir").asText();
  }

  private JsonNode getListOrEmpty(String path) {
    try {
      return api.get(path, QueryString.NONE);
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      // A proxy in front of the engine may forbid this endpoint.
      return EngineApi.JSON.createArrayNode();
    }
  }

  @Override
  public Confinement confinement() {
    Confinement cached = confinement;
    if (cached == null) {
      cached = ConfinementReader.read(api.get("/info", QueryString.NONE));
      confinement = cached;
    }
    return cached;
  }

  @Override
  public void pull(String image, @Nullable String registryAuth, Runnable onResponse) {
    new RegistryImages(api).pull(image, registryAuth, onResponse);
  }

  @Override
  public Inventory inventory(InventoryQuery query, NodeId node) {
    return new InventoryReader(api, local).read(query, node);
  }

  @Override
  public List<String> imageVolumes(String image, List<String> volumesFrom) {
    List<String> inheritedMounts =
        volumesFrom.stream()
            .flatMap(container -> api.find(path(container, "/json")).stream())
            .flatMap(found -> found.path("Mounts").findValuesAsText("Destination").stream())
            .toList();
    return api
        .find(
            "/images/"
                + PinnedImage.of(image).map(PinnedImage::tag).orElse(ImageName.familiar(image))
                + "/json")
        .stream()
        .flatMap(found -> found.at("/Config/Volumes").propertyStream())
        .map(Map.Entry::getKey)
        .filter(target -> !inheritedMounts.contains(target.replaceFirst("/+$", "")))
        .toList();
  }

  @Override
  public void stopWithConfiguredGrace(String container) {
    ignoreIfGone(() -> api.post(path(container, "/stop"), QueryString.NONE, null));
  }

  @Override
  public void setRestartPolicy(String container, String policy) {
    String[] parts = policy.split(":", 2);
    ObjectNode body = EngineApi.JSON.createObjectNode();
    body.putObject("RestartPolicy")
        .put("Name", parts[0])
        .put("MaximumRetryCount", parts.length > 1 ? Long.parseLong(parts[1]) : 0);
    api.post(path(container, "/update"), QueryString.NONE, body);
  }

  @Override
  public boolean isRemoteVolume(String name) {
    // Only volume plugins allow names with other characters.
    return !name.matches("[\\w.-]+")
        || api.find("/volumes/" + name)
            .filter(
                volume ->
                    VolumeReader.isRemote(volume, local ? VolumeReader::mountTable : () -> ""))
            .isPresent();
  }

  @Override
  public Optional<ImageStore> images() {
    return Optional.of(new DockerImages(api, local));
  }

  @Override
  public Optional<String> checkRegistryAccess(String image, @Nullable String registryAuth) {
    return new RegistryImages(api).checkAccess(image, registryAuth);
  }

  @Override
  public Optional<ImageExchange> imageExchange() {
    return Optional.of(imageExchange);
  }

  @Override
  public String runnableImage(String image) {
    return imageExchange.runnableName(image);
  }

  @Override
  public boolean hasImage(String image) { // pinned: deployed by ID, as no registry has it
    return PinnedImage.of(image)
        .map(imageExchange::hasPinnedTag)
        .orElseGet(() -> new RegistryImages(api).has(image));
  }

  @Override
  public String create(ContainerRequest request) {
    api.requireNotStopping();
    boolean needsNoSwarmNetwork =
        request.nodeNetworks().isEmpty()
            && request.overlays().isEmpty()
            && !request.usesRoutingMesh();
    return needsNoSwarmNetwork
        ? createWithNetworks(request)
        : managedNetworks.withLock(() -> createWithNetworks(request));
  }

  @Override
  public boolean retainNetworks(Set<String> neededIds) {
    return managedNetworks.withLock(() -> managedNetworks.retainOnly(neededIds));
  }

  @Override
  public boolean leaveNetworks() {
    return managedNetworks.withLock(
        () -> {
          gateways.disconnectAll();
          return managedNetworks.removeAll();
        });
  }

  @Override
  public boolean isLocal() {
    return local;
  }

  @Override
  public List<NetworkedContainer> networkedContainers() {
    return networkedContainers.running();
  }

  @Override
  public EngineOverlay ensureOverlay(OverlayNetwork network) {
    return managedNetworks.withLock(
        () -> {
          EngineOverlay overlay = managedNetworks.ensure(network);
          managedNetworks.reserve(network.id());
          return overlay;
        });
  }

  @Override
  public boolean forwardsIpv6ForSwarm() {
    return managedNetworks.withLock(managedNetworks::forwardsIpv6ForSwarm);
  }

  @Override
  public void releaseNetwork(String network) {
    managedNetworks.withLock(() -> managedNetworks.release(network));
  }

  @Override
  public boolean reconcileGateway(String container) {
    return managedNetworks.withLock(() -> gateways.reconcile(container));
  }

  @Override
  public void beforeStart(String container, Supplier<List<String>> pendingHostnames) {
    gateways.beforeStart(container, pendingHostnames);
  }

  @Override
  public Map<String, NetworkEngine.ListedContainer> containers() {
    return networkedContainers.all();
  }

  @Override
  public Optional<String> hostname(String container) {
    return api.find(path(container, "/json")).map(found -> found.at("/Config/Hostname").asText());
  }

  @Override
  public void watchNetworks(Runnable onChange) {
    networkedContainers.watch(onChange);
  }

  private String createWithNetworks(ContainerRequest request) {
    ObjectNode body = ContainerJson.of(request, api.version());
    request
        .files()
        .forEach(
            file ->
                HostConfigJson.addFile(body.withObjectProperty("HostConfig"), file, confinement()));
    List<ContainerNetworking.Attachment> attachments = networking.prepare(request, body);
    HostConfigJson.dropInvalidNameServers(body.withObjectProperty("HostConfig"));
    MountpointFallback.rewrite(body.withObjectProperty("HostConfig"), api.version());
    ComposeTmpfs.rewrite(body);
    String id = create(request, body);
    networking.connectRemaining(attachments, id);
    return id;
  }

  private String create(ContainerRequest request, JsonNode body) {
    try {
      QueryString queryString = QueryString.of("name", request.name());
      return api.post("/containers/create", queryString, body).path("Id").asText();
    } catch (EngineException e) {
      if (e.kind() != Kind.CONFLICT) {
        throw e;
      }
      String task = request.labels().get(TaskLabels.TASK_ID);
      return inspect(request.name())
          .filter(
              existing -> task != null && task.equals(existing.labels().get(TaskLabels.TASK_ID)))
          .map(ContainerView::id)
          .orElseThrow(() -> e);
    }
  }

  @Override
  public Optional<String> reuse(String previous, String name) {
    api.requireNotStopping();
    // The result names an outdated setting that prevents reusing the previous container.
    return managedNetworks.withLock(() -> new ContainerSwap(api, this).swap(previous, name));
  }

  @Override
  public void start(String container) {
    api.requireNotStopping();
    api.post(path(container, "/start"), QueryString.NONE, null);
  }

  @Override
  public Optional<ContainerView> inspect(String container) {
    return api.find(path(container, "/json")).map(ContainerReader::parseInspection);
  }

  @Override
  public Optional<Ending> terminationCause(String container) {
    return api.find(path(container, "/json"))
        .map(this::exitCauseOf)
        .orElseGet(() -> Optional.of(Ending.of(Ending.Kind.REMOVED)));
  }

  /**
   * Finds why a container ended, trying twice. If the engine is shutting down, the error is
   * temporary. If it is up and fails both times, the error is permanent.
   */
  private Optional<Ending> exitCauseOf(JsonNode container) {
    for (boolean lastAttempt = false; ; lastAttempt = true) {
      try {
        return exitCauseDetector.detect(container);
      } catch (EngineException e) {
        api.requireNotStopping();
        if (lastAttempt) {
          throw EngineException.refused(e.message());
        }
      }
    }
  }

  @Override
  public Optional<ContainerUsage> usage(String container) {
    return usage.read(container);
  }

  @Override
  public void stop(String container, Duration grace) {
    long seconds = grace.plusNanos(999_999_999).toSeconds();
    ignoreIfGone(() -> api.post(path(container, "/stop"), QueryString.of("t", seconds), null));
  }

  @Override
  public void kill(String container) {
    ignoreIfGone(() -> api.post(path(container, "/kill"), QueryString.NONE, null));
  }

  @Override
  public void remove(String container) {
    try {
      api.delete(
          "/containers/" + UrlText.encode(container), QueryString.of("force", 1).and("v", 1));
    } catch (EngineException e) {
      if (e.kind() == Kind.CONFLICT) {
        // Another client is removing the container, which still exists. Retry until it is gone.
        throw EngineException.unavailable(e.message(), e);
      }
      if (e.kind() != Kind.NOT_FOUND) {
        throw e;
      }
    }
  }

  @Override
  public List<ContainerSummary> list(Map<String, @Nullable String> labels) {
    return new ContainerLists(api).list(labels);
  }

  @Override
  public void logs(String container, LogRequest request, LogSink sink) {
    ContainerOutput.read(api, path(container, "/logs"), request, sink);
  }

  @Override
  public void watch(EngineWatcher watcher) {
    Thread routeWatcher = HostRoutes.watch(local ? watcher::descriptionChanged : () -> {});
    try (Response response =
        api.stream(Method.GET, "/events", QueryString.of("filters", EVENT_FILTERS), Map.of())) {
      watcher.connected(); // must come before readValues, which waits for data
      MappingIterator<JsonNode> events = EngineApi.values(response);
      while (events.hasNextValue()) {
        JsonNode event = events.nextValue();
        JsonNode actor = event.path("Actor");
        String task = TaskLabels.taskId(actor.at("/Attributes/name"), actor.path("Attributes"));
        String action = event.path("Action").asText();
        // Report starts only for Compose-style containers, as no others are restarted in place.
        if (!action.equals("start") || actor.path("Attributes").has(ComposeService.LABEL)) {
          watcher.event(new EngineEvent(actor.path("ID").asText(), task, action));
        }
      }
    } catch (JsonProcessingException e) {
      throw EngineException.unavailable("engine: an event that is no JSON", e);
    } catch (IOException e) {
      throw api.connectionFailed(e);
    } finally {
      confinement = null;
      imageExchange.forgetImageStore();
      routeWatcher.interrupt();
    }
    throw EngineException.unavailable("engine: the events end");
  }

  private static void ignoreIfGone(Runnable call) {
    try {
      call.run();
    } catch (EngineException e) {
      if (e.kind() != Kind.NOT_FOUND && e.kind() != Kind.CONFLICT) {
        throw e;
      }
    }
  }

  private static String path(String container, String suffix) {
    return "/containers/" + UrlText.encode(container) + suffix;
  }

  @Override
  public void close() throws IOException {
    api.close();
  }
}
