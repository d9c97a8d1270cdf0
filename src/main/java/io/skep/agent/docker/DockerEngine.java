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
  private static final String EVENTS =
      "{\"type\":[\"container\"],\"label\":[\""
          + TaskLabels.TASK_ID
          + "\"],"
          + "\"event\":[\"start\",\"die\",\"oom\",\"destroy\",\"health_status\"]}";

  private final EngineApi api;
  private final VolumeStore volumes;
  private final boolean local;
  private final List<GenericResource> resources;
  private final MadeNetworks made;
  private final ContainerNetworking networks;
  private final GatewayEndpoints gateways;
  private final NetworkedContainers networked;
  private final Endings endings;
  private final UsageReader usage;
  private final DockerExchange exchange;
  private final HostRoutes routes = new HostRoutes();

  /** Cached until the event stream ends, because only an engine restart changes the value. */
  private volatile @Nullable Confinement confinement;

  /** Creates a client for {@code unix:///path} or {@code tcp://host:port}; connects lazily. */
  public DockerEngine(URI address) {
    this(address, List.of());
  }

  /** Creates a client. Non-empty {@code resources} replace the engine's generic resources. */
  public DockerEngine(URI address, List<GenericResource> resources) {
    this.resources = List.copyOf(resources);
    this.local = "unix".equals(address.getScheme());
    api = new EngineApi(address);
    volumes = new DockerVolumes(api, address);
    usage = new UsageReader(api, local);
    exchange = new DockerExchange(new EngineImageRoutes(api), local);
    endings = new Endings(api);
    EngineNetworks engines = new EngineNetworks(api);
    made =
        new MadeNetworks(
            engines, new BridgeSubnets(engines, local ? HostRoutes::reached : List::of));
    gateways = new GatewayEndpoints(api, engines, made);
    networks = new ContainerNetworking(engines, made, gateways);
    networked = new NetworkedContainers(api, engines);
  }

  @Override
  public NodeDescription describe() {
    NodeDescription node =
        NodeReader.read(api.get("/info", QueryString.NONE), listed("/plugins"), resources);
    return local ? node.withRoutes(routes.read(() -> listed("/networks"))) : node;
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

  private JsonNode listed(String path) {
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
    Confinement known = confinement;
    if (known == null) {
      known = ConfinementReader.read(api.get("/info", QueryString.NONE));
      confinement = known;
    }
    return known;
  }

  @Override
  public void pull(String image, @Nullable String registryAuth, Runnable answered) {
    new RegistryImages(api).pull(image, registryAuth, answered);
  }

  @Override
  public Inventory inventory(InventoryQuery query, NodeId node) {
    return new InventoryReader(api, local).read(query, node);
  }

  @Override
  public List<String> imageVolumes(String image, List<String> volumesFrom) {
    List<String> given =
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
        .filter(target -> !given.contains(target.replaceFirst("/+$", "")))
        .toList();
  }

  @Override
  public void stopInItsOwnTime(String container) {
    unlessGone(() -> api.post(path(container, "/stop"), QueryString.NONE, null));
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
  public Optional<String> askRegistry(String image, @Nullable String registryAuth) {
    return new RegistryImages(api).ask(image, registryAuth);
  }

  @Override
  public Optional<ImageExchange> exchange() {
    return Optional.of(exchange);
  }

  @Override
  public String runnable(String image) {
    return exchange.runnable(image);
  }

  @Override
  public boolean hasImage(String image) {
    return PinnedImage.of(image)
        .map(exchange::isKept)
        .orElseGet(() -> new RegistryImages(api).has(image));
  }

  @Override
  public String create(ContainerRequest request) {
    api.requireListening();
    boolean plain = request.made().isEmpty() && request.overlays().isEmpty() && !request.mesh();
    return plain ? createIn(request) : made.alone(() -> createIn(request));
  }

  @Override
  public boolean keepNetworks(Set<String> wanted) {
    return made.alone(() -> made.keep(wanted));
  }

  @Override
  public boolean leaveNetworks() {
    return made.alone(
        () -> {
          gateways.disconnectAll();
          return made.removeAll();
        });
  }

  @Override
  public boolean isLocal() {
    return local;
  }

  @Override
  public List<NetworkedContainer> networked() {
    return networked.running();
  }

  @Override
  public EngineOverlay ensure(OverlayNetwork network) {
    return made.alone(
        () -> {
          EngineOverlay overlay = made.ensure(network);
          made.reserve(network.id());
          return overlay;
        });
  }

  @Override
  public boolean forwardsForSwarm() {
    return made.alone(made::forwardsForSwarm);
  }

  @Override
  public void release(String network) {
    made.alone(() -> made.release(network));
  }

  @Override
  public boolean alignGateway(String container) {
    return made.alone(() -> gateways.align(container));
  }

  @Override
  public void beforeStart(String container, Supplier<List<String>> coming) {
    gateways.beforeStart(container, coming);
  }

  @Override
  public Map<String, NetworkEngine.Listed> containers() {
    return networked.all();
  }

  @Override
  public Optional<String> hostname(String container) {
    return api.find(path(container, "/json")).map(found -> found.at("/Config/Hostname").asText());
  }

  @Override
  public void watchNetworks(Runnable changed) {
    networked.watch(changed);
  }

  private String createIn(ContainerRequest request) {
    ObjectNode body = ContainerJson.of(request, api.version());
    request
        .files()
        .forEach(
            file ->
                HostConfigJson.addFile(body.withObjectProperty("HostConfig"), file, confinement()));
    List<ContainerNetworking.Joined> joined = networks.prepare(request, body);
    HostConfigJson.dropUnreadableNameServers(body.withObjectProperty("HostConfig"));
    CreatedPaths.rewrite(body.withObjectProperty("HostConfig"), api.version());
    ComposeTmpfs.rewrite(body);
    String id = create(request, body);
    networks.connectRest(joined, id);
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
          .filter(there -> task != null && task.equals(there.labels().get(TaskLabels.TASK_ID)))
          .map(ContainerView::id)
          .orElseThrow(() -> e);
    }
  }

  @Override
  public Optional<String> reuse(String earlier, String name) {
    api.requireListening();
    return made.alone(() -> new ContainerSwap(api, this).swap(earlier, name));
  }

  @Override
  public void start(String container) {
    api.requireListening();
    api.post(path(container, "/start"), QueryString.NONE, null);
  }

  @Override
  public Optional<ContainerView> inspect(String container) {
    return api.find(path(container, "/json")).map(ContainerReader::inspected);
  }

  @Override
  public Optional<Ending> ending(String container) {
    return api.find(path(container, "/json"))
        .map(this::endingOf)
        .orElseGet(() -> Optional.of(Ending.of(Ending.Kind.REMOVED)));
  }

  /**
   * Finds why a container ended, trying twice. If the engine is shutting down, the error is
   * temporary. If it is up and fails both times, the error is permanent.
   */
  private Optional<Ending> endingOf(JsonNode container) {
    for (boolean last = false; ; last = true) {
      try {
        return endings.of(container);
      } catch (EngineException e) {
        api.requireListening();
        if (last) {
          throw EngineException.refused(e.words());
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
    unlessGone(() -> api.post(path(container, "/stop"), QueryString.of("t", seconds), null));
  }

  @Override
  public void kill(String container) {
    unlessGone(() -> api.post(path(container, "/kill"), QueryString.NONE, null));
  }

  @Override
  public void remove(String container) {
    try {
      api.delete(
          "/containers/" + UrlText.encode(container), QueryString.of("force", 1).and("v", 1));
    } catch (EngineException e) {
      if (e.kind() == Kind.CONFLICT) {
        // Another client is removing the container, which still exists. Retry until it is gone.
        throw EngineException.unavailable(e.words(), e);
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
    Thread routeChanges = HostRoutes.watch(local ? watcher::changed : () -> {});
    try (Response response =
        api.stream(Method.GET, "/events", QueryString.of("filters", EVENTS), Map.of())) {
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
      throw api.broken(e);
    } finally {
      confinement = null;
      exchange.forgetStore();
      routeChanges.interrupt();
    }
    throw EngineException.unavailable("engine: the events end");
  }

  private static void unlessGone(Runnable call) {
    try {
      call.run();
    } catch (EngineException e) {
      if (e.kind() != Kind.NOT_FOUND && e.kind() != Kind.CONFLICT) {
        throw e;
      }
    }
  }

  private static String path(String container, String rest) {
    return "/containers/" + UrlText.encode(container) + rest;
  }

  @Override
  public void close() throws IOException {
    api.close();
  }
}
