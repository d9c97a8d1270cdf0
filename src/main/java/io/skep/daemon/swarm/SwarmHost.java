package io.skep.daemon.swarm;

import io.skep.agent.data.ExpectedVolumeStore;
import io.skep.agent.engine.EngineException;
import io.skep.agent.host.ApiSockets;
import io.skep.agent.image.NodeImages;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.AddressChange;
import io.skep.api.gate.ContainerAttachments;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.SwarmInit;
import io.skep.api.gate.SwarmJoin;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ForwardedApi;
import io.skep.ca.UnlockKey;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.diagnosis.conditions.BackupWatch;
import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.external.registry.NodeLogins;
import io.skep.external.registry.RegistryLoginSettings;
import io.skep.leader.Duties;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.node.AdvertiseAddress;
import io.skep.node.DataDirectory;
import io.skep.node.NodeKeys;
import io.skep.node.StartupException;
import io.skep.node.SwarmState;
import io.skep.orchestrator.oneoff.Leases;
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
 * Manages this Skep daemon's swarm membership: restores it at start-up, creates, joins and leaves
 * swarms, and changes the node's role or addresses. These operations run one at a time.
 */
public final class SwarmHost implements SwarmLifecycle, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmHost.class);

  private final DaemonOptions options;
  private final DataDirectory dataDir;
  private final InstantSource clock;
  private final SwarmJoiner swarmJoiner;
  private final ExecutorService operations =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("swarm-change").factory());
  private final CompletableFuture<Void> membershipKnown = new CompletableFuture<>();
  private final SwarmListeners swarmListeners = new SwarmListeners();
  private final NodeImages images; // tracks image use, for the cleanup of old images
  private final NodeLogins logins; // this node's registry credentials
  private final BackupWatch backups; // detects when backups stop succeeding
  private volatile @Nullable SwarmNode swarmNode;
  private volatile @Nullable LockedSwarm locked; // set while autolock awaits the unlock key
  private volatile @Nullable SwarmState restartingState; // set while the node restarts
  private volatile @Nullable ForwardedApi api;
  private volatile @Nullable ApiSockets sockets;
  private volatile Duties.DaemonContext leaderDependencies = Duties.DaemonContext.NONE;
  private volatile boolean hasTriedInit;
  private volatile Runnable onSwarmEntered = () -> {};
  private volatile Consumer<SwarmManager> onManagerStarted = manager -> {};

  /** Creates the host without starting anything. Join requests use the given actor system. */
  public SwarmHost(
      DaemonOptions options, DataDirectory dataDir, InstantSource clock, ActorSystem<?> system) {
    this.options = options;
    this.dataDir = dataDir;
    this.clock = clock;
    this.images = new NodeImages(options.taskEngine().images(), options.dataDir(), clock);
    this.logins = new NodeLogins(RegistryLoginSettings.of(options.settings().all()));
    this.backups = BackupWatch.ofHost(options.dataDir(), options.settings().all(), clock);
    this.swarmJoiner =
        new SwarmJoiner(
            options,
            dataDir,
            system,
            new SwarmJoiner.SwarmOperations(
                this::requireNotInSwarm,
                this::activate,
                this::leave,
                this::nodeDependencies,
                this::enqueue));
  }

  /** Identifies the Skep release whose default settings the swarm uses, by its storage format. */
  @Override
  public int defaultsVersion() {
    return snapshot().defaultsVersion(dataDir.swarmDir());
  }

  public BackupWatch backups() {
    return backups;
  }

  /** Sets the API that executes requests forwarded by other managers. Must be called first. */
  public void setForwardedApi(ForwardedApi forwarded) {
    api = forwarded;
  }

  /** Sets the provider of the tasks' API sockets. Must be called before {@link #restore}. */
  public void setTaskSockets(ApiSockets served) {
    sockets = served;
  }

  /** Sets the dependencies of the leader's control loops. Call before {@link #restore}. */
  public void setLeaderDependencies(Duties.DaemonContext dependencies) {
    leaderDependencies = dependencies;
  }

  /** The leases that show the leader whether the client of a {@code skep run} task is alive. */
  public Leases runLeases() {
    return leaderDependencies.leases();
  }

  public void onManagerStarted(Consumer<SwarmManager> callback) {
    onManagerStarted = callback;
  }

  public void onSwarmEntered(Runnable callback) {
    onSwarmEntered = callback;
  }

  NodeImages images() {
    return images;
  }

  public NodeLogins logins() {
    return logins;
  }

  private NodeDependencies nodeDependencies() {
    return new NodeDependencies(
        options,
        dataDir.swarmDir(),
        clock,
        Objects.requireNonNull(api, "setForwardedApi was not called"),
        leaderDependencies,
        sockets,
        images,
        logins,
        backups,
        role -> enqueue(() -> applyRoleChange()));
  }

  private void enqueue(Runnable operation) {
    if (!operations.isShutdown()) {
      operations.execute(operation);
    }
  }

  /** Restores the node's saved state. Throws {@link StartupException} if its journal fails. */
  public void restore() {
    HostNameLookup.start(); // can be slow, and Raft needs the result later
    try {
      Optional<SwarmState> saved = SwarmState.read(dataDir.swarmDir());
      if (SwarmLeave.resume(dataDir, nodeDependencies())) {
        LOG.info("completed an interrupted leave");
      } else if (saved.isEmpty()) {
        dataDir.dropUnfinishedSwarm();
      } else if (NodeKeys.isLocked(dataDir.swarmDir())) {
        locked = new LockedSwarm(saved.get(), dataDir.swarmDir());
      } else {
        resume(saved.get(), NodeKeys.open(dataDir.swarmDir()));
      }
    } catch (IOException e) {
      throw new StartupException("data directory " + options.dataDir() + ": " + e, e);
    }
    membershipKnown.complete(null);
  }

  private void resume(SwarmState state, NodeKeys nodeKeys) {
    activate(NodeStart.restore(state, nodeKeys, nodeDependencies()));
    LOG.info("node {} is back in swarm {}", state.nodeId(), state.clusterId());
    enqueue(this::applyRoleChange);
  }

  private void activate(SwarmNode next) {
    swarmNode = next;
    next.manager().ifPresent(onManagerStarted);
    onSwarmEntered.run();
    next.address().watch(newState -> enqueue(() -> adoptAddresses(next, newState)));
    swarmListeners.notifyIfManager(next);
  }

  @Override
  public CompletionStage<Void> membershipKnown() {
    return membershipKnown.minimalCompletionStage();
  }

  /** The running node; empty outside a swarm, and while it is locked or restarting. */
  public Optional<SwarmNode> runningNode() {
    return Optional.ofNullable(swarmNode);
  }

  /** Whether this node is in no swarm and is not joining one, and has not tried to create one. */
  public boolean hasNoSwarmYet() {
    return !hasTriedInit && state() == LocalNodeState.INACTIVE;
  }

  public Optional<ExaminedNode> forHealthChecks() {
    return runningNode().map(SwarmNode::forHealthChecks);
  }

  /** This node's ID while it is in a swarm, even a locked one. */
  public Optional<NodeId> nodeId() {
    return Optional.ofNullable(snapshot().storedState()).map(SwarmState::nodeId);
  }

  @Override
  public LocalNodeState state() {
    return snapshot().state();
  }

  /**
   * Reads {@code restartingState} both before and after {@code swarmNode}, because the node would
   * otherwise seem to be in no swarm if a restart begins or ends concurrently.
   */
  private DaemonState snapshot() {
    SwarmState before = restartingState;
    SwarmNode node = swarmNode;
    return new DaemonState(
        node, locked, swarmJoiner.localStatus(), before == null ? restartingState : before);
  }

  @Override
  public Optional<ActiveSwarm> activeSwarm() {
    return runningNode().flatMap(SwarmNode::activeSwarm);
  }

  @Override
  public boolean isRestarting() {
    return restartingState != null;
  }

  @Override
  public CompletionStage<Void> releaseDiskReserve() { // lets a full disk take writes
    return runningNode()
        .flatMap(SwarmNode::manager)
        .map(self -> self.system().journal().releaseDiskReserve())
        .orElseGet(SwarmLifecycle.super::releaseDiskReserve);
  }

  /** The record of the local volumes that this host should have; read from disk if no node runs. */
  public ExpectedVolumeStore expectedVolumes() {
    return runningNode()
        .map(SwarmNode::expectedVolumes)
        .orElseGet(() -> new ExpectedVolumeStore(options.taskEngine(), dataDir.swarmDir()));
  }

  @Override
  public Optional<ContainerAttachments> attachments() { // of containers to swarm networks
    return runningNode().map(SwarmNode::attachments);
  }

  @Override
  public void addListener(Consumer<ActiveSwarm> listener) {
    swarmListeners.add(listener);
  }

  @Override
  public void removeListener(Consumer<ActiveSwarm> listener) {
    swarmListeners.remove(listener);
  }

  @Override
  public LocalNodeStatus localStatus() {
    return snapshot().localStatus();
  }

  @Override
  public CompletionStage<NodeId> init(SwarmInit request, Meta meta) {
    return CompletableFuture.supplyAsync(() -> createSwarm(request, meta), operations);
  }

  private void requireNotInSwarm() {
    snapshot().requireNotInSwarm();
    SwarmLeave.requireFinished(dataDir, nodeDependencies());
  }

  private NodeId createSwarm(SwarmInit request, Meta meta) {
    requireNotInSwarm();
    hasTriedInit = true;
    try {
      dataDir.dropUnfinishedSwarm();
      SwarmNode created = NodeStart.createSwarm(request, meta, nodeDependencies());
      activate(created);
      SwarmState state = created.state();
      LOG.info("node {} began swarm {}", state.nodeId(), state.clusterId());
      return state.nodeId();
    } catch (AdvertiseAddress.InvalidAddressException
        | EngineException
        | IOException
        | StartupException e) {
      throw SwarmBootstrap.toApiException(e);
    }
  }

  @Override
  public CompletionStage<NodeId> forceNewCluster(SwarmInit request, Meta meta) {
    return CompletableFuture.supplyAsync(() -> restartAsOnlyManager(meta), operations);
  }

  private NodeId restartAsOnlyManager(Meta meta) {
    SwarmNode node = swarmNode;
    if (node == null || node.manager().isEmpty()) {
      throw new ApiException(503, LocalNodeStatus.NOT_IN_SWARM_ERROR);
    }
    SwarmState state = node.state();
    LOG.warn("forcing a new cluster with node {} as its only manager", state.nodeId());
    try {
      replace(node, ForceNewCluster.of(node, nodeDependencies(), meta));
    } catch (IOException | StartupException e) {
      throw SwarmBootstrap.toApiException(e);
    }
    return state.nodeId();
  }

  /** Replaces the running node. It still counts as a swarm member in the meantime. */
  private void replace(SwarmNode old, NodeStart.Starter next) throws IOException {
    restartingState = old.state();
    swarmNode = null;
    try {
      old.killGossip(); // without leaving the gossip group, so that the node is not marked down
      old.close();
      old.nodeSystem().awaitTermination();
      activate(next.open());
      restartingState = null;
    } catch (IOException | RuntimeException e) {
      enqueueAfterDelay(() -> retryStart(old.context().keys()));
      throw e;
    }
  }

  private void enqueueAfterDelay(Runnable operation) {
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> enqueue(operation));
  }

  /** Retries starting the node after a failure, such as a port in use. */
  private void retryStart(NodeKeys nodeKeys) {
    try {
      if (restartingState != null) {
        SwarmState.read(dataDir.swarmDir()).ifPresent(saved -> resume(saved, nodeKeys));
        restartingState = null;
      }
    } catch (RuntimeException e) {
      LOG.warn("could not restart this node; will retry", e);
      enqueueAfterDelay(() -> retryStart(nodeKeys));
    }
  }

  /** Stores the new IP addresses that the host was found to have, and restarts the node. */
  private void adoptAddresses(SwarmNode node, SwarmState newState) {
    try {
      if (node == swarmNode && node.address().tryStore(newState)) {
        restart(node);
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("could not open this node's ports at its address; will retry", e);
    }
  }

  private void restart(SwarmNode node) throws IOException {
    replace(node, () -> NodeStart.restore(node.state(), node.context().keys(), nodeDependencies()));
  }

  @Override
  public CompletionStage<Void> changeAddresses(AddressChange request, Meta meta) {
    return CompletableFuture.runAsync(() -> changeAddresses(request), operations);
  }

  private void changeAddresses(AddressChange request) {
    SwarmNode node = swarmNode;
    if (node == null) {
      throw new ApiException(
          503, locked == null ? LocalNodeStatus.NOT_IN_SWARM_ERROR : LocalNodeStatus.LOCKED_ERROR);
    }
    try {
      if (node.address().changeAddresses(request)) {
        restart(node);
      }
    } catch (AdvertiseAddress.InvalidAddressException invalid) {
      throw new ApiException(400, String.valueOf(invalid.getMessage()));
    } catch (IOException | StartupException e) {
      throw new ApiException(500, "could not move this node: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(503, "the daemon is stopping");
    }
  }

  @Override
  public boolean mayRejoin() { // a member without a valid certificate may join again
    return runningNode().filter(node -> !node.credentials().isValidAt(clock.instant())).isPresent();
  }

  @Override
  public CompletionStage<Void> join(SwarmJoin request, Meta meta) {
    SwarmNode node = swarmNode;
    if (node != null && mayRejoin()) {
      return CompletableFuture.runAsync(() -> swarmJoiner.rejoin(request, node), operations);
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    enqueue(() -> swarmJoiner.start(request, done));
    return PendingJoin.withTimeout(done, () -> swarmJoiner.isAdmitted() || swarmNode != null);
  }

  @Override
  public Optional<String> joinProblem() {
    return swarmJoiner.lastFailure();
  }

  /** Changes the node's role to that in its certificate. */
  private void applyRoleChange() {
    SwarmNode node = swarmNode;
    if (node == null || !node.roleChange().needsRestart()) {
      return;
    }
    try {
      SwarmState next = node.roleChange().prepare(node.nodeSystem().actors());
      replace(node, () -> NodeStart.startInRole(next, node.context().keys(), nodeDependencies()));
      LOG.info("node {} is a {} now", next.nodeId(), next.role());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      LOG.warn("could not change this node's role; will retry", e);
      enqueueAfterDelay(this::applyRoleChange);
    }
  }

  @Override
  public CompletionStage<Void> unlock(UnlockKey key) {
    return CompletableFuture.runAsync(() -> unlockAndResume(key), operations);
  }

  private void unlockAndResume(UnlockKey key) {
    LockedSwarm lockedSwarm = locked;
    if (lockedSwarm == null) {
      throw new ApiException(409, "swarm is not locked");
    }
    resume(lockedSwarm.state(), lockedSwarm.unlock(key));
    locked = null;
  }

  @Override
  public CompletionStage<Void> leave(boolean force, Meta meta) {
    return CompletableFuture.runAsync(this::leaveSwarm, operations);
  }

  private void leave(SwarmNode node) {
    if (node == swarmNode) {
      leaveSwarm();
    }
  }

  private void leaveSwarm() {
    if (swarmJoiner.cancel()) {
      return;
    }
    SwarmNode node = swarmNode;
    SwarmState state = snapshot().storedState();
    if (state == null) {
      throw new ApiException(503, LocalNodeStatus.NOT_IN_SWARM_ERROR);
    }
    swarmNode = null;
    locked = null;
    restartingState = null;
    SwarmLeave.leave(state, node, dataDir, nodeDependencies());
    LOG.info("left swarm {}", state.clusterId());
  }

  @Override
  public void close() {
    operations.shutdown();
    swarmJoiner.cancel();
    operations.close();
    runningNode().ifPresent(SwarmNode::close);
  }
}
