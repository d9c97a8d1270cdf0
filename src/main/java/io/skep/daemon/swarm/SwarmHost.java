package io.skep.daemon.swarm;

import io.skep.agent.ApiSockets;
import io.skep.agent.data.NodeData;
import io.skep.agent.engine.EngineException;
import io.skep.agent.image.NodeImages;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ContainerAttachments;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.NodeMove;
import io.skep.api.gate.SwarmInit;
import io.skep.api.gate.SwarmJoin;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ForwardedApi;
import io.skep.ca.UnlockKey;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.diagnosis.health.BackupWatch;
import io.skep.diagnosis.health.ExaminedNode;
import io.skep.leader.Duties;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.node.AdvertiseAddress;
import io.skep.node.DataDirectory;
import io.skep.node.NodeKeys;
import io.skep.node.StartupException;
import io.skep.node.SwarmState;
import io.skep.orchestrator.oneoff.Leases;
import io.skep.protocol.login.LoginSettings;
import io.skep.protocol.login.NodeLogins;
import io.skep.raft.ratis.HostNameLookup;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages this daemon's swarm membership: restores it at start-up, creates, joins and leaves
 * swarms, and changes the node's role. These operations run one at a time.
 */
public final class SwarmHost implements SwarmLifecycle, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmHost.class);

  private final DaemonOptions options;
  private final DataDirectory data;
  private final InstantSource clock;
  private final SwarmJoiner swarmJoiner;
  private final ExecutorService changes =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("swarm-change").factory());
  private final CompletableFuture<Void> settled = new CompletableFuture<>();
  private final SwarmListeners swarmListeners = new SwarmListeners();
  private final NodeImages images;
  private final NodeLogins logins;
  private final BackupWatch backups;
  private volatile @Nullable SwarmNode swarmNode;
  private volatile @Nullable LockedSwarm locked;
  private volatile @Nullable SwarmState changing;
  private volatile @Nullable ForwardedApi api;
  private volatile @Nullable ApiSockets sockets;
  private volatile Duties.Outside outside = Duties.Outside.NOTHING;
  private volatile boolean hasFounded;
  private volatile Runnable entering = () -> {};
  private volatile Consumer<SwarmManager> managing = manager -> {};

  /** Creates the host without starting anything. Join requests use the given actor system. */
  public SwarmHost(
      DaemonOptions options, DataDirectory data, InstantSource clock, ActorSystem<?> system) {
    this.options = options;
    this.data = data;
    this.clock = clock;
    this.images = new NodeImages(options.containers().images(), options.dataDir(), clock);
    this.logins = new NodeLogins(LoginSettings.of(options.settings().all()));
    this.backups = BackupWatch.ofHost(options.dataDir(), options.settings().all(), clock);
    this.swarmJoiner =
        new SwarmJoiner(
            options,
            data,
            system,
            new SwarmJoiner.SwarmOperations(
                this::requireOutside, this::enter, this::leave, this::around, this::later));
  }

  @Override
  public int defaults() {
    return place().defaults(data.swarm());
  }

  public BackupWatch backups() {
    return backups;
  }

  /** Sets the API that executes requests forwarded by other managers. Must be called first. */
  public void answerBy(ForwardedApi forwarded) {
    api = forwarded;
  }

  /** Sets the provider of the tasks' API sockets. Must be called before {@link #restore}. */
  public void serveTasksBy(ApiSockets served) {
    sockets = served;
  }

  /** Sets the dependencies of the leader's control loops. Call before {@link #restore}. */
  public void leadWith(Duties.Outside daemon) {
    outside = daemon;
  }

  /** The leases that show the leader whether the client of a {@code skep run} task is alive. */
  public Leases leases() {
    return outside.leases();
  }

  /** Sets a callback that runs each time this node starts as a manager. */
  public void onManaging(Consumer<SwarmManager> started) {
    managing = started;
  }

  /** Sets a callback that runs each time this node starts in a swarm, in any role. */
  public void onEntering(Runnable started) {
    entering = started;
  }

  NodeImages images() {
    return images;
  }

  /** This node's registry credentials. */
  public NodeLogins logins() {
    return logins;
  }

  private NodeDependencies around() {
    return new NodeDependencies(
        options,
        data.swarm(),
        clock,
        Objects.requireNonNull(api, "answerBy was not called"),
        outside,
        sockets,
        images,
        logins,
        backups,
        role -> later(() -> takeRole()));
  }

  private void later(Runnable change) {
    if (!changes.isShutdown()) {
      changes.execute(change);
    }
  }

  /**
   * Restores the node's state from before the last stop.
   *
   * @throws StartupException if the journal cannot be opened
   */
  public void restore() {
    HostNameLookup.begin();
    try {
      Optional<SwarmState> saved = SwarmState.read(data.swarm());
      if (SwarmLeave.resume(data, around())) {
        LOG.info("completed an interrupted leave");
      } else if (saved.isEmpty()) {
        data.dropUnfinishedSwarm();
      } else if (NodeKeys.isLocked(data.swarm())) {
        locked = new LockedSwarm(saved.get(), data.swarm());
      } else {
        bringBack(saved.get(), NodeKeys.open(data.swarm()));
      }
    } catch (IOException e) {
      throw new StartupException("data directory " + options.dataDir() + ": " + e, e);
    }
    settled.complete(null);
  }

  private void bringBack(SwarmState state, NodeKeys nodeKeys) {
    enter(NodeStart.restore(state, nodeKeys, around()));
    LOG.info("node {} is back in swarm {}", state.nodeId(), state.clusterId());
    later(this::takeRole);
  }

  private void enter(SwarmNode next) {
    swarmNode = next;
    next.manager().ifPresent(managing);
    entering.run();
    next.address().watch(found -> later(() -> follow(next, found)));
    swarmListeners.tell(next);
  }

  @Override
  public CompletionStage<Void> settled() {
    return settled.minimalCompletionStage();
  }

  /** The running node; empty outside a swarm, and while it is locked or restarting. */
  public Optional<SwarmNode> membership() {
    return Optional.ofNullable(swarmNode);
  }

  /** Whether this node is in no swarm and is not joining one, and has not tried to create one. */
  public boolean isUntouched() {
    return !hasFounded && state() == LocalNodeState.INACTIVE;
  }

  /** This node as the health checks see it; empty outside a swarm. */
  public Optional<ExaminedNode> examined() {
    return membership().map(SwarmNode::examined);
  }

  /** This node's ID while it is in a swarm, even a locked one. */
  public Optional<NodeId> member() {
    return Optional.ofNullable(place().kept()).map(SwarmState::nodeId);
  }

  @Override
  public LocalNodeState state() {
    return place().state();
  }

  /**
   * Reads {@code changing} both before and after {@code swarmNode}, because the node would
   * otherwise seem to be in no swarm if a restart begins or ends concurrently.
   */
  private DaemonState place() {
    SwarmState before = changing;
    SwarmNode in = swarmNode;
    return new DaemonState(
        in, locked, swarmJoiner.localStatus(), before == null ? changing : before);
  }

  @Override
  public Optional<ActiveSwarm> manager() {
    return membership().flatMap(SwarmNode::active);
  }

  @Override
  public boolean isReopening() {
    return changing != null;
  }

  @Override
  public CompletionStage<Void> makeRoom() {
    return membership()
        .flatMap(SwarmNode::manager)
        .map(self -> self.system().journal().makeRoom())
        .orElseGet(SwarmLifecycle.super::makeRoom);
  }

  /** This host's recorded volumes; read from disk while no node is running. */
  public NodeData data() {
    return membership()
        .map(SwarmNode::data)
        .orElseGet(() -> new NodeData(options.containers(), data.swarm()));
  }

  @Override
  public Optional<ContainerAttachments> attachments() {
    return membership().map(SwarmNode::attachments);
  }

  @Override
  public void listen(Consumer<ActiveSwarm> listener) {
    swarmListeners.listen(listener);
  }

  @Override
  public void unlisten(Consumer<ActiveSwarm> listener) {
    swarmListeners.unlisten(listener);
  }

  @Override
  public LocalNodeStatus localStatus() {
    return place().localStatus();
  }

  @Override
  public CompletionStage<NodeId> init(SwarmInit request, Meta meta) {
    return CompletableFuture.supplyAsync(() -> make(request, meta), changes);
  }

  private void requireOutside() {
    place().requireOutside();
    SwarmLeave.requireFinished(data, around());
  }

  private NodeId make(SwarmInit request, Meta meta) {
    requireOutside();
    hasFounded = true;
    try {
      data.dropUnfinishedSwarm();
      SwarmNode made = NodeStart.createSwarm(request, meta, around());
      enter(made);
      SwarmState state = made.state();
      LOG.info("node {} began swarm {}", state.nodeId(), state.clusterId());
      return state.nodeId();
    } catch (AdvertiseAddress.Unusable | EngineException | IOException | StartupException e) {
      throw SwarmBootstrap.refusal(e);
    }
  }

  @Override
  public CompletionStage<NodeId> forceNewCluster(SwarmInit request, Meta meta) {
    return CompletableFuture.supplyAsync(() -> remakeAlone(meta), changes);
  }

  private NodeId remakeAlone(Meta meta) {
    SwarmNode in = swarmNode;
    if (in == null || in.manager().isEmpty()) {
      throw new ApiException(503, LocalNodeStatus.OUTSIDE_WORDS);
    }
    SwarmState state = in.state();
    LOG.warn("forcing a new cluster with node {} as its only manager", state.nodeId());
    try {
      replace(in, ForceNewCluster.of(in, around(), meta));
    } catch (IOException | StartupException e) {
      throw SwarmBootstrap.refusal(e);
    }
    return state.nodeId();
  }

  /** Replaces the running node. It still counts as a swarm member in the meantime. */
  private void replace(SwarmNode old, NodeStart.Opening next) throws IOException {
    changing = old.state();
    swarmNode = null;
    try {
      old.vanish();
      old.close();
      old.node().awaitEnd();
      enter(next.open());
      changing = null;
    } catch (IOException | RuntimeException e) {
      soon(() -> comeBack(old.context().keys()));
      throw e;
    }
  }

  private void soon(Runnable change) {
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> later(change));
  }

  /** Retries starting the node after a failure, such as a port in use. */
  private void comeBack(NodeKeys nodeKeys) {
    try {
      if (changing != null) {
        SwarmState.read(data.swarm()).ifPresent(kept -> bringBack(kept, nodeKeys));
        changing = null;
      }
    } catch (RuntimeException e) {
      LOG.warn("could not restart this node; will retry", e);
      soon(() -> comeBack(nodeKeys));
    }
  }

  /** Restarts the node with its host's new addresses. */
  private void follow(SwarmNode in, SwarmState found) {
    try {
      if (in == swarmNode && in.address().follow(found)) {
        restart(in);
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("could not open this node's ports at its address; will retry", e);
    }
  }

  private void restart(SwarmNode in) throws IOException {
    replace(in, () -> NodeStart.restore(in.state(), in.context().keys(), around()));
  }

  @Override
  public CompletionStage<Void> move(NodeMove request, Meta meta) {
    return CompletableFuture.runAsync(() -> move(request), changes);
  }

  private void move(NodeMove request) {
    SwarmNode in = swarmNode;
    if (in == null) {
      throw new ApiException(
          503, locked == null ? LocalNodeStatus.OUTSIDE_WORDS : LocalNodeStatus.LOCKED_WORDS);
    }
    try {
      if (in.address().move(request)) {
        restart(in);
      }
    } catch (AdvertiseAddress.Unusable bad) {
      throw new ApiException(400, String.valueOf(bad.getMessage()));
    } catch (IOException | StartupException e) {
      throw new ApiException(500, "could not move this node: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(503, "the daemon is stopping");
    }
  }

  @Override
  public boolean mayRejoin() {
    return membership().filter(in -> !in.credentials().isValidAt(clock.instant())).isPresent();
  }

  @Override
  public CompletionStage<Void> join(SwarmJoin request, Meta meta) {
    SwarmNode in = swarmNode;
    if (in != null && mayRejoin()) {
      return CompletableFuture.runAsync(() -> swarmJoiner.rejoin(request, in), changes);
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    later(() -> swarmJoiner.begin(request, done));
    return PendingJoin.inTime(done, () -> swarmJoiner.isAdmitted() || swarmNode != null);
  }

  @Override
  public Optional<String> joinObstacle() {
    return swarmJoiner.obstacle();
  }

  /** Changes the node's role to that in its certificate. */
  private void takeRole() {
    SwarmNode in = swarmNode;
    if (in == null || !in.roles().needsRestart()) {
      return;
    }
    try {
      SwarmState next = in.roles().prepare(in.node().actors());
      replace(in, () -> NodeStart.inRole(next, in.context().keys(), around()));
      LOG.info("node {} is a {} now", next.nodeId(), next.role());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      LOG.warn("could not change this node's role; will retry", e);
      soon(this::takeRole);
    }
  }

  @Override
  public CompletionStage<Void> unlock(UnlockKey key) {
    return CompletableFuture.runAsync(() -> open(key), changes);
  }

  private void open(UnlockKey key) {
    LockedSwarm shut = locked;
    if (shut == null) {
      throw new ApiException(409, "swarm is not locked");
    }
    bringBack(shut.state(), shut.open(key));
    locked = null;
  }

  @Override
  public CompletionStage<Void> leave(boolean force, Meta meta) {
    return CompletableFuture.runAsync(this::part, changes);
  }

  private void leave(SwarmNode in) {
    if (in == swarmNode) {
      part();
    }
  }

  private void part() {
    if (swarmJoiner.cancel()) {
      return;
    }
    SwarmNode in = swarmNode;
    SwarmState state = place().kept();
    if (state == null) {
      throw new ApiException(503, LocalNodeStatus.OUTSIDE_WORDS);
    }
    swarmNode = null;
    locked = null;
    changing = null;
    SwarmLeave.leave(state, in, data, around());
    LOG.info("left swarm {}", state.clusterId());
  }

  @Override
  public void close() {
    changes.shutdown();
    swarmJoiner.cancel();
    changes.close();
    membership().ifPresent(SwarmNode::close);
  }
}
