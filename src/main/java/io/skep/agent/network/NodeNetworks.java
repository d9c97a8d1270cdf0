package io.skep.agent.network;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.host.ContainerNetworks.AppliedState;
import io.skep.agent.host.ContainerNetworks.ContainerReporter;
import io.skep.agent.host.ContainerProcesses.ContainerProcess;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.network.datapath.Requirements;
import io.skep.agent.network.datapath.RouterSolicitations;
import io.skep.agent.network.datapath.TunnelKeys;
import io.skep.agent.network.probe.FaultFinder;
import io.skep.agent.network.probe.HostDevices;
import io.skep.agent.network.state.DetectedFailures;
import io.skep.agent.network.state.LocalContainers;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.NodeId;
import io.skep.model.spec.NetworkMtu;
import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.OverlayAttachment;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's entry point for overlay networks and the routing mesh. Keeps the kernel's settings in
 * line with the managers' state, on one thread that runs the {@link NetworkReconcileLoop}. While no
 * leader is connected, {@link LeaderlessWatch} detects failed tasks and hosts instead.
 */
public final class NodeNetworks implements ContainerNetworks {
  private static final Logger LOG = LoggerFactory.getLogger(NodeNetworks.class);
  private static final int MAX_REPORTED_REPAIRS = 20;

  /** How long a reconciliation round waits for the Docker Engine before using cached containers. */
  private static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(1);

  private final NodeId self;
  private final NetworkEngine engine;
  private final Runnable releaseLock;
  private final TunnelKeys keys; // for WireGuard, which encrypts networks

  /** Used only by the reconciliation thread, until that has ended. */
  private final HostNetworks host;

  private final FaultFinder faultFinder; // runs network probes for diagnoses
  private final LocalContainers containers;
  private final NetworkReconcileLoop loop;
  private final LeaderlessWatch leaderless;
  private final Thread reconcileThread;
  private final Thread eventThread;
  private final AtomicLong repairCount = new AtomicLong();

  private NodeNetworks(NodeId self, NetworkEngine engine, Runnable releaseLock, TunnelKeys keys) {
    this.keys = keys;
    this.releaseLock = releaseLock;
    this.self = self;
    this.engine = engine;
    this.containers = new LocalContainers(self, engine);
    PublishedPorts ports = new PublishedPorts();
    this.loop = new NetworkReconcileLoop(new NodeReconciler());
    this.host = new HostNetworks(self.value(), keys, ports, loop::onKernelChange);
    this.leaderless = new LeaderlessWatch(self.value(), loop::state, loop::requestRound);
    this.faultFinder = new FaultFinder(self, containers, keys);
    faultFinder.setStatusSources(loop::problem, loop::state, ports::describeOccupied);
    this.reconcileThread = Thread.ofPlatform().daemon().name("networks").unstarted(loop::run);
    this.eventThread = Thread.ofVirtual().name("network-events").unstarted(this::watchEngineEvents);
  }

  /** Starts the networks of a node; returns a no-op implementation if the node cannot have any. */
  public static ContainerNetworks start(NodeId self, Engine nodeEngine) {
    if (!(nodeEngine instanceof NetworkEngine engine)) {
      return ContainerNetworks.none("");
    }
    Optional<String> missing = Requirements.missing(engine);
    if (missing.isPresent()) {
      LOG.warn("this node carries no overlay networks and no routing mesh: {}", missing.get());
      return ContainerNetworks.none(missing.get());
    }
    Optional<HostNetworkLock> lock = HostNetworkLock.tryAcquire();
    if (lock.isEmpty()) {
      return ContainerNetworks.none(OTHER_DAEMON);
    }
    NodeNetworks networks = new NodeNetworks(self, engine, lock.get()::close, TunnelKeys.find());
    networks.reconcileThread.start();
    networks.eventThread.start();
    networks.leaderless.start();
    return networks;
  }

  /** Warms up for {@link #start}, without changing any setting. */
  public static void warmUp(Engine nodeEngine) {
    if (nodeEngine instanceof NetworkEngine engine && Requirements.missing(engine).isEmpty()) {
      // This instance is never started; it only loads the classes.
      var _ =
          new NodeNetworks(new NodeId("warmup"), engine, () -> {}, TunnelKeys.generate())
              .mtuAt("127.0.0.1");
    }
  }

  @Override
  public void setListener(Consumer<AppliedState> listener) {
    loop.setListener(listener);
  }

  @Override
  public void setReporter(ContainerReporter managers) {
    containers.reportTo(managers);
  }

  @Override
  public void setTaskProcesses(Map<String, ContainerProcess> processes) {
    leaderless.watch(processes);
    host.watch(processes);
  }

  @Override
  public void setLeaderConnected(boolean connected) {
    leaderless.setSessionOpen(connected);
  }

  @Override
  public void update(NetworkUpdate update) {
    for (String removed : loop.update(update)) {
      Thread.ofVirtual().name("network-removal").start(() -> release(removed));
    }
  }

  /** Removes a network from the engine. Otherwise only the removal of a task in it does that. */
  private void release(String network) {
    try {
      engine.releaseNetwork(network);
    } catch (EngineException e) {
      LOG.debug("network {} stays on the engine for now", network, e);
    }
  }

  @Override
  public void prepareForTask() {
    loop.awaitState(state -> state.nodes().containsKey(self.value()));
    loop.awaitNextRound();
  }

  @Override
  public void awaitApplied() {
    containers.invalidate();
    loop.awaitNextRound();
  }

  @Override
  public void awaitApplied(OverlayAttachment attachment) {
    String network = attachment.network().id();
    String address = OverlayNames.ip(attachment);
    loop.awaitState(state -> state.hasAddress(network, address));
    awaitApplied();
  }

  @Override
  public void beforeStart(String container) {
    engine.beforeStart(container, () -> loop.state().hostnamesOn(self.value()));
  }

  @Override
  public void drain(String task, long pid, Duration timeout) {
    try {
      Drain.awaitIdle(loop::state, task, pid, timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted while waiting for a container's requests", e);
    }
  }

  @Override
  public void awaitFailover(String task, Duration timeout) {
    try {
      Drain.awaitUnhealthyDropped(loop::state, task, timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable(
          "interrupted while waiting for a container's clients to switch", e);
    }
  }

  @Override
  public AgentAnswer answer(AgentQuestion question) throws InterruptedException {
    return faultFinder.answer(question);
  }

  @Override
  public Optional<String> unavailableReason() {
    return Optional.empty();
  }

  @Override
  public Optional<String> lastFailure() {
    return Optional.of(loop.problem()).filter(problem -> !problem.isEmpty());
  }

  @Override
  public List<NodeCondition> packetLoss() {
    return faultFinder.packetLoss();
  }

  @Override
  public Optional<String> unsupportedReason(OverlayNetwork network) {
    return network.isEncrypted() && !keys.unavailableReason().isEmpty()
        ? Optional.of(
            "network " + network.name() + " is encrypted, and " + keys.unavailableReason())
        : Optional.empty();
  }

  @Override
  public Optional<String> wireGuardKey() {
    return Optional.of(keys.publicKey()).filter(key -> !key.isEmpty());
  }

  @Override
  public Optional<Integer> mtuAt(String address) {
    try {
      return HostDevices.egressDevice(address)
          .map(Link::mtu)
          .filter(mtu -> mtu < NetworkMtu.DEFAULT_MTU);
    } catch (IOException e) {
      LOG.debug("cannot find the device with the address {}", address, e);
      return Optional.empty();
    }
  }

  private void watchEngineEvents() {
    faultFinder.cleanUp(); // removes probes that a killed daemon left behind
    while (!loop.isClosed()) {
      try {
        if (engine.forwardsIpv6ForSwarm()) {
          RouterSolicitations.restoreRoutes(); // forwarding drops router-advertised routes
        }
        engine.watchNetworks(
            () -> {
              containers.invalidate();
              loop.requestRound();
            });
      } catch (EngineException e) {
        LOG.debug("no events of networks", e);
        loop.pauseAfterFailure();
      }
    }
  }

  private final class NodeReconciler implements NetworkReconcileLoop.Reconciler {
    @Override
    public List<String> reconcile(NetworkState desired, boolean readKernel)
        throws InterruptedException, IOException {
      if (!desired.nodes().containsKey(self.value())) {
        return List.of();
      }
      Future<Optional<EngineException>> listing = containers.refreshAsync(desired);
      NetworkState latest = desired;
      DetectedFailures failures = leaderless.failures();
      // A hanging engine must not keep the kernel from following the managers' updates.
      while (!LocalContainers.await(listing, ENGINE_TIMEOUT) && !loop.isClosed()) {
        latest = loop.state();
        failures = leaderless.failures();
        var _ = host.reconcile(latest, failures, containers.cached(), false);
      }
      Optional<EngineException> engineError = LocalContainers.error(listing);
      List<String> repairs = host.reconcile(latest, failures, containers.cached(), readKernel);
      if (!repairs.isEmpty()) {
        LOG.warn("repaired network settings that somebody had changed: {}", repairs);
        repairCount.addAndGet(repairs.size());
      }
      if (engineError.isPresent()) {
        throw engineError.get();
      }
      return repairs.stream().limit(MAX_REPORTED_REPAIRS).toList();
    }

    @Override
    public void onFailure() {
      containers.invalidate();
    }

    @Override
    public boolean isUnfinished() {
      return containers.hasPendingWork();
    }

    @Override
    public boolean isMonitoring() { // whether kernel changes are reported, or need not be
      return host.isMonitoring() || !loop.state().nodes().containsKey(self.value());
    }
  }

  @Override
  public long repairCount() {
    return repairCount.get();
  }

  @Override
  public void leave() {
    close();
    try {
      host.leave(containers.cached());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | IOException e) {
      LOG.warn("could not remove all network settings: {}", e.getMessage());
    }
  }

  @Override
  public void close() {
    loop.close();
    eventThread.interrupt();
    faultFinder.close();
    try {
      leaderless.close();
      reconcileThread.join(NetworkReconcileLoop.AWAIT_TIMEOUT);
      host.close();
      removeUnusedGateways();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      releaseLock.run();
    }
  }

  private void removeUnusedGateways() throws InterruptedException {
    try {
      host.removeUnusedGateways();
    } catch (RuntimeException | IOException e) {
      LOG.warn("could not remove the gateways of networks that are gone: {}", e.getMessage());
    }
  }
}
