package io.skep.agent.network;

import io.skep.agent.ContainerNetworks;
import io.skep.agent.ContainerNetworks.InLine;
import io.skep.agent.ContainerNetworks.PlainContainers;
import io.skep.agent.ContainerProcesses.Seen;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Links.Link;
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
 * line with the managers' state, on one thread that runs the {@link NetworkRounds}.
 */
public final class NodeNetworks implements ContainerNetworks {
  private static final Logger LOG = LoggerFactory.getLogger(NodeNetworks.class);
  private static final int MOST_NAMED = 20;

  /** How long a reconciliation waits for the engine before it uses the cached containers. */
  private static final Duration ENGINE_PATIENCE = Duration.ofSeconds(1);

  private final NodeId self;
  private final NetworkEngine engine;
  private final Runnable releaseClaim;
  private final TunnelKeys keys;

  /** Used only by the reconciliation thread, until that has ended. */
  private final HostNetworks host;

  private final FaultFinder faults;
  private final LocalContainers containers;
  private final NetworkRounds rounds;
  private final LeaderlessWatch leaderless;
  private final Thread thread;
  private final Thread events;
  private final AtomicLong repaired = new AtomicLong();

  private NodeNetworks(NodeId self, NetworkEngine engine, Runnable releaseClaim, TunnelKeys keys) {
    this.keys = keys;
    this.releaseClaim = releaseClaim;
    this.self = self;
    this.engine = engine;
    this.containers = new LocalContainers(self, engine);
    PublishedPorts ports = new PublishedPorts();
    this.rounds = new NetworkRounds(new OwnRound());
    this.host = new HostNetworks(self.value(), keys, ports, rounds::touch);
    this.leaderless = new LeaderlessWatch(self.value(), rounds::state, rounds::ask);
    this.faults = new FaultFinder(self, containers, keys);
    faults.watch(rounds::problem, rounds::state, ports::heldByOthers);
    this.thread = Thread.ofPlatform().daemon().name("networks").unstarted(rounds::run);
    this.events = Thread.ofVirtual().name("network-events").unstarted(this::watch);
  }

  /** Starts the networks of a node; returns a no-op implementation if the node cannot have any. */
  public static ContainerNetworks start(NodeId self, Engine containers) {
    if (!(containers instanceof NetworkEngine engine)) {
      return ContainerNetworks.none("");
    }
    Optional<String> missing = Requirements.missing(engine);
    if (missing.isPresent()) {
      LOG.warn("this node carries no overlay networks and no routing mesh: {}", missing.get());
      return ContainerNetworks.none(missing.get());
    }
    Optional<HostClaim> claim = HostClaim.take();
    if (claim.isEmpty()) {
      return ContainerNetworks.none(OTHER_DAEMON);
    }
    NodeNetworks networks = new NodeNetworks(self, engine, claim.get()::close, TunnelKeys.find());
    networks.thread.start();
    networks.events.start();
    networks.leaderless.start();
    return networks;
  }

  /** Warms up for {@link #start}, without changing any setting. */
  public static void prepare(Engine containers) {
    if (containers instanceof NetworkEngine engine && Requirements.missing(engine).isEmpty()) {
      // This instance is never started; it only loads the classes.
      var _ =
          new NodeNetworks(new NodeId("warmup"), engine, () -> {}, TunnelKeys.generate())
              .mtuAt("127.0.0.1");
    }
  }

  @Override
  public void listen(Consumer<InLine> next) {
    rounds.listen(next);
  }

  @Override
  public void reportTo(PlainContainers managers) {
    containers.reportTo(managers);
  }

  @Override
  public void watch(Map<String, Seen> processes) {
    leaderless.watch(processes);
    host.watch(processes);
  }

  @Override
  public void session(boolean open) {
    leaderless.session(open);
  }

  @Override
  public void update(NetworkUpdate update) {
    for (String removed : rounds.update(update)) {
      Thread.ofVirtual().name("network-removal").start(() -> release(removed));
    }
  }

  /** Removes a network from the engine. If it had no tasks, no task's removal would do that. */
  private void release(String network) {
    try {
      engine.release(network);
    } catch (EngineException e) {
      LOG.debug("network {} stays on the engine for now", network, e);
    }
  }

  @Override
  public void prepare() {
    rounds.awaitState(state -> state.nodes().containsKey(self.value()));
    rounds.awaitNext();
  }

  @Override
  public void settle() {
    containers.changed();
    rounds.awaitNext();
  }

  @Override
  public void settle(OverlayAttachment attachment) {
    String network = attachment.network().id();
    String address = OverlayNames.ip(attachment);
    rounds.awaitState(state -> state.hasAddress(network, address));
    settle();
  }

  @Override
  public void beforeStart(String container) {
    engine.beforeStart(container, () -> rounds.state().hostnamesOn(self.value()));
  }

  @Override
  public void drain(String task, long pid, Duration limit) {
    try {
      Drain.run(rounds::state, task, pid, limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("given up while a container's requests end", e);
    }
  }

  @Override
  public void withdraw(String task, Duration limit) {
    try {
      Drain.withdraw(rounds::state, task, limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("given up while a container's clients turn away", e);
    }
  }

  @Override
  public AgentAnswer answer(AgentQuestion question) throws InterruptedException {
    return faults.answer(question);
  }

  @Override
  public Optional<String> trouble() {
    return Optional.empty();
  }

  @Override
  public Optional<String> failure() {
    return Optional.of(rounds.problem()).filter(problem -> !problem.isEmpty());
  }

  @Override
  public List<NodeCondition> packetLoss() {
    return faults.packetLoss();
  }

  @Override
  public Optional<String> obstacle(OverlayNetwork network) {
    return network.isEncrypted() && !keys.missing().isEmpty()
        ? Optional.of("network " + network.name() + " is encrypted, and " + keys.missing())
        : Optional.empty();
  }

  @Override
  public Optional<String> tunnelKey() {
    return Optional.of(keys.open()).filter(key -> !key.isEmpty());
  }

  @Override
  public Optional<Integer> mtuAt(String address) {
    try {
      return HostDevices.sending(address).map(Link::mtu).filter(mtu -> mtu < NetworkMtu.USUAL);
    } catch (IOException e) {
      LOG.debug("cannot find the device with the address {}", address, e);
      return Optional.empty();
    }
  }

  private void watch() {
    faults.cleanUp();
    while (!rounds.isClosed()) {
      try {
        if (engine.forwardsForSwarm()) {
          RouterSolicitations.regain();
        }
        engine.watchNetworks(
            () -> {
              containers.changed();
              rounds.ask();
            });
      } catch (EngineException e) {
        LOG.debug("no events of networks", e);
        rounds.pauseAfterFailure();
      }
    }
  }

  private final class OwnRound implements NetworkRounds.Work {
    @Override
    public List<String> compare(NetworkState all, boolean look)
        throws InterruptedException, IOException {
      if (!all.nodes().containsKey(self.value())) {
        return List.of();
      }
      Future<Optional<EngineException>> listing = containers.refreshAside(all);
      NetworkState now = all;
      Losses losses = leaderless.losses();
      // A hanging engine must not keep the kernel from following the managers' updates.
      while (!LocalContainers.isDone(listing, ENGINE_PATIENCE) && !rounds.isClosed()) {
        now = rounds.state();
        losses = leaderless.losses();
        var _ = host.align(now, losses, containers.last(), false);
      }
      Optional<EngineException> lost = LocalContainers.result(listing);
      List<String> repairs = host.align(now, losses, containers.last(), look);
      if (!repairs.isEmpty()) {
        LOG.warn("repaired network settings that somebody had changed: {}", repairs);
        repaired.addAndGet(repairs.size());
      }
      if (lost.isPresent()) {
        throw lost.get();
      }
      return repairs.stream().limit(MOST_NAMED).toList();
    }

    @Override
    public void failed() {
      containers.changed();
    }

    @Override
    public boolean isUnfinished() {
      return containers.haveChanged();
    }

    @Override
    public boolean isTold() {
      return host.isTold() || !rounds.state().nodes().containsKey(self.value());
    }
  }

  @Override
  public long repairs() {
    return repaired.get();
  }

  @Override
  public void leave() {
    close();
    try {
      host.leave(containers.last());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | IOException e) {
      LOG.warn("could not remove all network settings: {}", e.getMessage());
    }
  }

  @Override
  public void close() {
    rounds.close();
    events.interrupt();
    faults.close();
    try {
      leaderless.close();
      thread.join(NetworkRounds.LIMIT);
      host.close();
      dropUnused();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      releaseClaim.run();
    }
  }

  private void dropUnused() throws InterruptedException {
    try {
      host.dropUnused();
    } catch (RuntimeException | IOException e) {
      LOG.warn("could not remove the gateways of networks that are gone: {}", e.getMessage());
    }
  }
}
