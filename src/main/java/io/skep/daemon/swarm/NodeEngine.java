package io.skep.daemon.swarm;

import io.skep.agent.engine.Confinement;
import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EnginePlugin;
import io.skep.agent.engine.EngineWatcher;
import io.skep.agent.engine.ImageExchange;
import io.skep.agent.engine.ImageStore;
import io.skep.agent.engine.LogRequest;
import io.skep.agent.engine.LogSink;
import io.skep.agent.engine.VolumeStore;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.image.AuthenticatedPull;
import io.skep.agent.image.NodeImages;
import io.skep.ca.Credentials;
import io.skep.external.registry.NodeLogins;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.spec.Ending;
import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.NodeDescription;
import io.skep.node.SwarmState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the Docker Engine to add this node's details to its description: the data path address, and
 * the issuer of its certificate. A CA rotation finishes only when all nodes describe a certificate
 * of the new root. Also reports each use of an image to {@link NodeImages}, for the image cleanup.
 */
final class NodeEngine implements Engine {
  private final Engine engine;
  private final Credentials credentials;
  private final SwarmState state;
  private final ContainerNetworks networks;
  private final NodeImages images;
  private final NodeLogins logins; // chooses the credentials for a registry
  private volatile @Nullable EngineWatcher watcher;
  private volatile @Nullable List<Path> engineDirs;

  NodeEngine(
      Engine engine,
      Credentials credentials,
      SwarmState state,
      ContainerNetworks networks,
      NodeImages images,
      NodeLogins logins) {
    this.logins = logins;
    this.images = images;
    this.networks = networks;
    this.state = state;
    this.engine = engine;
    this.credentials = credentials;
    credentials.onReplace(this::onCertificateReplaced);
  }

  /** Triggers a new description, so that a root rotation need not wait for the next regular one. */
  private void onCertificateReplaced() {
    EngineWatcher current = watcher;
    if (current != null) {
      current.descriptionChanged();
    }
  }

  @Override
  public NodeDescription describe() {
    NodeDescription description = engine.describe();
    if (engineDirs == null) {
      engineDirs = findDirectories();
    }
    return new NodeDescription(
        description.hostname(),
        description.platform(),
        description.resources(),
        withNetworkErrorLabel(description.engine()),
        credentials.tlsInfo(),
        state.dataPathAddress(),
        networks.wireGuardKey().orElse(null),
        Release.CURRENT,
        description.routes(),
        description.csiInfo(),
        networks
            .mtuAt(Objects.requireNonNullElse(state.dataPathAddress(), state.advertiseAddress()))
            .orElse(null));
  }

  private List<Path> findDirectories() {
    return Stream.concat(
            Stream.of(Path.of(engine.dataRoot())).filter(Path::isAbsolute),
            engine.images().flatMap(ImageStore::directory).stream())
        .distinct()
        .toList();
  }

  /** The engine's data directories, from a cache so as not to block; empty until described. */
  List<Path> knownDirectories() {
    return Objects.requireNonNullElse(engineDirs, List.of());
  }

  /** Adds a label with the reason, if this node's overlay networking has a problem. */
  private @Nullable EngineDescription withNetworkErrorLabel(
      @Nullable EngineDescription description) {
    Optional<String> error = networks.unavailableReason();
    if (description == null || error.isEmpty()) {
      return description;
    }
    Map<String, String> labels =
        new TreeMap<>(Objects.requireNonNullElse(description.labels(), Map.of()));
    labels.put(NodeDescription.NETWORKS_MISSING_LABEL, error.get());
    return new EngineDescription(description.engineVersion(), labels, description.plugins());
  }

  @Override
  public void pull(String image, @Nullable String registryAuth, Runnable onResponse) {
    images.pull(
        image, () -> AuthenticatedPull.run(engine, logins, image, registryAuth, onResponse));
  }

  @Override
  public List<EnginePlugin> plugins() {
    return engine.plugins();
  }

  @Override
  public Confinement confinement() {
    return engine.confinement(); // user namespace and SELinux settings
  }

  @Override
  public Inventory inventory(InventoryQuery query, NodeId node) {
    return engine.inventory(query, node); // which of the queried objects exist here
  }

  @Override
  public List<String> imageVolumes(String image, List<String> volumesFrom) {
    return engine.imageVolumes(image, volumesFrom);
  }

  @Override
  public Optional<String> reuse(String previous, String name) {
    return engine.reuse(previous, name); // reuses a stopped container instead of creating one
  }

  @Override
  public void stopWithConfiguredGrace(String container) {
    engine.stopWithConfiguredGrace(container);
  }

  @Override
  public void setRestartPolicy(String container, String policy) {
    engine.setRestartPolicy(container, policy);
  }

  @Override
  public boolean hasVolumes() {
    return engine.hasVolumes(); // whether volumes() is supported
  }

  @Override
  public VolumeStore volumes() {
    return engine.volumes();
  }

  @Override
  public boolean isRemoteVolume(String name) {
    return engine.isRemoteVolume(name);
  }

  @Override
  public Optional<String> checkRegistryAccess(String image, @Nullable String registryAuth) {
    return AuthenticatedPull.checkAccess(engine, logins, image, registryAuth);
  }

  @Override
  public Optional<ImageExchange> imageExchange() {
    return engine.imageExchange(); // for copying images between nodes
  }

  @Override
  public String runnableImage(String image) {
    return engine.runnableImage(image); // the reference to run for a spec's image
  }

  @Override
  public boolean hasImage(String image) {
    images.beforeUse(image);
    return engine.hasImage(image);
  }

  @Override
  public boolean retainNetworks(Set<String> neededIds) {
    return engine.retainNetworks(neededIds); // removes the other swarm networks
  }

  @Override
  public boolean leaveNetworks() {
    return engine.leaveNetworks();
  }

  @Override
  public String create(ContainerRequest request) {
    images.beforeUse(Objects.requireNonNullElse(request.spec().image(), ""));
    return engine.create(request);
  }

  @Override
  public void start(String container) {
    engine.start(container);
  }

  @Override
  public Optional<ContainerView> inspect(String container) {
    return engine.inspect(container);
  }

  @Override
  public Optional<Ending> terminationCause(String container) {
    return engine.terminationCause(container);
  }

  @Override
  public void stop(String container, Duration grace) {
    engine.stop(container, grace);
  }

  @Override
  public void kill(String container) {
    engine.kill(container);
  }

  @Override
  public void remove(String container) {
    engine.remove(container);
  }

  @Override
  public List<ContainerSummary> list(Map<String, @Nullable String> labels) {
    return engine.list(labels);
  }

  @Override
  public void logs(String container, LogRequest request, LogSink sink) {
    engine.logs(container, request, sink);
  }

  @Override
  public void watch(EngineWatcher watcher) {
    this.watcher = watcher;
    engineDirs = null; // The engine may have restarted with other directories.
    engine.watch(watcher);
  }
}
