package io.skep.api;

import io.skep.agent.engine.EngineOverlay;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ContainerAttachments;
import io.skep.api.gate.LeaderClient;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.SwarmInit;
import io.skep.api.gate.SwarmJoin;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.network.NetworkRoutes;
import io.skep.ca.JoinToken;
import io.skep.ca.UnlockKey;
import io.skep.command.Commands;
import io.skep.diagnosis.network.NetworkCheck;
import io.skep.dispatcher.NetworkFeed;
import io.skep.entity.cluster.ClusterCommand.InitializeSwarm;
import io.skep.entity.cluster.ClusterCommand.UpdateSwarm;
import io.skep.entity.cluster.ClusterEvent.SwarmInitialized;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.refusal.CommandRefused;
import io.skep.model.Cause;
import io.skep.model.ClusterId;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Sealed;
import io.skep.model.SecretBox;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.Platform;
import io.skep.model.spec.node.PluginDescription;
import io.skep.model.spec.node.Resources;
import io.skep.model.spec.node.TlsInfo;
import io.skep.protocol.OverlayAttachment;
import io.skep.protocol.OverlayNetwork;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A daemon without a journal or an engine. It uses the real deciders, plans and view; tasks run at
 * once.
 */
final class GoldenWorld implements SwarmLifecycle {
  volatile boolean reopening;

  private static final SecretBox SECRETS = new PlainBox();

  /** A swarm, from its first event until its only node leaves. */
  private record Era(
      LiveView view, MemoryCommands commands, NodeId node, GoldenManagers managers) {}

  private final IdSource ids = new IdSource(new Random(1));
  private final UnaryOperator<Commands> way;
  private final List<Consumer<ActiveSwarm>> listeners = new CopyOnWriteArrayList<>();
  private @Nullable Era era;
  private @Nullable ActiveSwarm active;
  private boolean pending;
  private boolean locked;

  GoldenWorld() {
    this(commands -> commands);
  }

  /**
   * Creates the daemon.
   *
   * @param way wraps the commands between the API and the entities
   */
  GoldenWorld(UnaryOperator<Commands> way) {
    this.way = way;
  }

  @Override
  public boolean isRestarting() {
    return reopening;
  }

  @Override
  public CompletionStage<?> membershipKnown() {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public synchronized LocalNodeState state() {
    return locked
        ? LocalNodeState.LOCKED
        : era != null
            ? LocalNodeState.ACTIVE
            : pending ? LocalNodeState.PENDING : LocalNodeState.INACTIVE;
  }

  @Override
  public void addListener(Consumer<ActiveSwarm> newcomers) {
    listeners.add(newcomers);
  }

  @Override
  public void removeListener(Consumer<ActiveSwarm> newcomers) {
    listeners.remove(newcomers);
  }

  @Override
  public synchronized LocalNodeStatus localStatus() {
    if (locked) {
      return new LocalNodeStatus(
          Optional.empty(), "10.201.1.2", LocalNodeStatus.LOCKED_ERROR, List.of());
    }
    return era == null ? LocalNodeStatus.NOT_IN_SWARM : localStatus(era);
  }

  /** Restarts the daemon in a swarm with autolock. */
  synchronized void restartLocked() {
    locked = true;
  }

  private static LocalNodeStatus localStatus(Era era) {
    String address =
        era.view()
            .current()
            .node(era.node())
            .map(node -> String.valueOf(node.value().status().address()))
            .orElse("");
    return new LocalNodeStatus(
        Optional.of(era.node()),
        address,
        "",
        List.of(new LocalNodeStatus.Manager(era.node().value(), address + ":2377")));
  }

  /** Returns the commands that were refused since the swarm was created. */
  synchronized List<CommandRefused> refused() {
    return era == null ? List.of() : era.commands().refused();
  }

  /** Gives every container the same address; the engine is no real one either. */
  @Override
  public Optional<ContainerAttachments> attachments() {
    return activeSwarm().map(GoldenWorld::attachments);
  }

  private static ContainerAttachments attachments(ActiveSwarm swarm) {
    return new ContainerAttachments() {
      @Override
      public CompletionStage<Void> prepareStart(String container) {
        return CompletableFuture.completedFuture(null);
      }

      @Override
      public CompletionStage<Allocation> attach(
          String container,
          String name,
          String network,
          List<String> aliases,
          @Nullable String address) {
        SwarmView view = swarm.view().current();
        NetworkId id = NetworkRoutes.find(view, network).id();
        OverlayNetwork overlay = NetworkFeed.overlayNetwork(view, id).orElseThrow();
        return CompletableFuture.completedFuture(
            new Allocation(
                new OverlayAttachment(overlay, "10.0.2.7/24"),
                new EngineOverlay(overlay, overlay.name(), false)));
      }

      @Override
      public CompletionStage<Void> onNetworksChanged(String container) {
        return CompletableFuture.allOf();
      }

      @Override
      public CompletionStage<Void> detach(String container, String networkId) {
        return CompletableFuture.allOf();
      }
    };
  }

  /** Always returns the same object for the same swarm, as the daemon does. */
  @Override
  public synchronized Optional<ActiveSwarm> activeSwarm() {
    Era now = locked ? null : era;
    if (now == null) {
      return Optional.empty();
    }
    if (active == null || !active.view().equals(now.view())) {
      active = active(now);
    }
    return Optional.of(active);
  }

  private ActiveSwarm active(Era now) {
    return new ActiveSwarm(
        now.view(),
        way.apply(now.commands()),
        new OneLineEach(),
        NetworkCheck.withoutAgents(now.view()),
        now.commands(),
        SECRETS,
        (urls, roots) -> {
          throw new AssertionError("no external CA was recorded");
        },
        (meta, kind, id, reason) ->
            now.commands().refused(new CommandRefused(kind.toString(), id, reason)),
        LeaderClient.SINGLE_MANAGER,
        ids);
  }

  /** Lets managers and agents work until there is nothing left to do. */
  synchronized void settle() {
    if (era != null) {
      era.managers().settle();
    }
  }

  @Override
  public CompletionStage<NodeId> init(SwarmInit request, Meta meta) {
    NodeId node = begin(request, meta);
    activeSwarm().ifPresent(swarm -> listeners.forEach(newcomers -> newcomers.accept(swarm)));
    return CompletableFuture.completedFuture(node);
  }

  @Override
  public CompletionStage<NodeId> forceNewCluster(SwarmInit request, Meta meta) {
    return CompletableFuture.completedFuture(localStatus().node().orElseThrow());
  }

  @Override
  public CompletionStage<Void> join(SwarmJoin request, Meta meta) {
    if (!request.token().isEmpty()) {
      return CompletableFuture.failedFuture(new ApiException(500, "invalid join token"));
    }
    pending = true;
    return CompletableFuture.failedFuture(
        new ApiException(
            503,
            "Timeout was reached before node joined. The attempt to join the swarm will continue in"
                + " the background. Use the \"docker info\" command to see the current swarm status"
                + " of your node."));
  }

  @Override
  public synchronized CompletionStage<Void> unlock(UnlockKey given) {
    Sealed kept = Objects.requireNonNull(era).view().current().cluster().value().unlockKey();
    if (!UnlockKey.parse(SECRETS.decrypt(Objects.requireNonNull(kept)))
        .equals(Optional.of(given))) {
      return CompletableFuture.failedFuture(new ApiException(401, "wrong key"));
    }
    locked = false;
    return CompletableFuture.completedFuture(null);
  }

  private synchronized NodeId begin(SwarmInit request, Meta meta) {
    LiveView view = new LiveView();
    MemoryCommands commands = new MemoryCommands(view);
    NodeId node = new NodeId(ids.next());
    TlsInfo tls = new TlsInfo("PEM", "subject", "key");
    SecureRandom random = new SecureRandom();
    commands.cluster(
        new InitializeSwarm(
            new SwarmInitialized(
                new ClusterId(ids.next()),
                request.spec(),
                tls,
                SECRETS.seal("key"),
                SECRETS.seal(JoinToken.create("PEM", random)),
                SECRETS.seal(JoinToken.create("PEM", random)),
                request.addressPools(),
                request.subnetSize(),
                request.dataPathPort())),
        meta);
    if (request.autoLock()) {
      commands.cluster(
          new UpdateSwarm(
              request.spec(), 1, null, null, SECRETS.seal(UnlockKey.create(random).text()), null),
          meta);
    }
    String host = request.advertiseHost() == null ? "10.201.1.2" : request.advertiseHost();
    commands.node(
        node,
        new JoinNode(
            new NodeSpec(null, Map.of(), "manager", request.availability()),
            description("node1", tls),
            new NodeStatus(NodeState.READY, null, host),
            new ManagerStatus(true, "reachable", host + ":" + request.advertisePort())),
        meta);
    for (NetworkSpec spec : NetworkSpec.initial()) {
      commands.network(new NetworkId(ids.next()), new CreateNetwork(spec), meta);
    }
    era = new Era(view, commands, node, new GoldenManagers(view, commands, ids, Instant.now()));
    return node;
  }

  /** Leaves the swarm without an API request. */
  synchronized void leaveNow() {
    era = null;
  }

  /** Adds a worker that is down. */
  synchronized NodeId addWorker(String hostname) {
    NodeId node = new NodeId(ids.next());
    Era now = Objects.requireNonNull(era);
    now.commands()
        .node(
            node,
            new JoinNode(
                new NodeSpec(null, Map.of(), "worker", "active"),
                description(hostname, new TlsInfo("PEM", "subject", "key")),
                new NodeStatus(NodeState.DOWN, null, "10.201.1.3"),
                null),
            new Meta(Instant.now(), Principal.node(node), Cause.command("2", "a test")));
    return node;
  }

  static NodeDescription description(String hostname, TlsInfo tls) {
    return new NodeDescription(
        hostname,
        new Platform("x86_64", "linux"),
        new Resources(2_000_000_000L, 25_276_514_304L, null),
        new EngineDescription(
            "20.10.24+dfsg1",
            null,
            List.of(
                new PluginDescription("Log", "awslogs"), new PluginDescription("Log", "fluentd"))),
        tls);
  }

  @Override
  public synchronized CompletionStage<Void> leave(boolean force, Meta meta) {
    era = null;
    locked = false;
    pending = false;
    return CompletableFuture.completedFuture(null);
  }
}
