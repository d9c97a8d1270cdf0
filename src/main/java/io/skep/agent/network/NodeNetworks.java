package io.skep.agent.network;

import io.skep.agent.ContainerNetworks;
import io.skep.agent.ContainerNetworks.PlainContainers;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.OverlayNames;
import io.skep.model.NodeId;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.OverlayAttachment;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the kernel's network settings in line with what the managers have said. One thread compares
 * them in rounds: after each message, after each event of a container, and every few seconds, as
 * others may change the settings too.
 */
public final class NodeNetworks implements ContainerNetworks {
  private static final Logger LOG = LoggerFactory.getLogger(NodeNetworks.class);

  /** The interval at which the kernel's settings are checked if changes may go unnoticed. */
  private static final Duration CHECK = Duration.ofSeconds(3);

  /** The same if changes are told, as a few settings have no messages. */
  private static final Duration RARE_CHECK = Duration.ofSeconds(15);

  /**
   * The least pause between rounds if only services change, as during the deployment of a stack.
   */
  private static final Duration GATHER = Duration.ofMillis(500);

  /** The pause after a round that failed. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** How long a container may wait for its connections. */
  private static final Duration LIMIT = Duration.ofSeconds(15);

  /** How many repairs of one round the managers are told. */
  private static final int MOST_NAMED = 20;

  private final NodeId self;
  private final NetworkEngine engine;
  private final HostClaim claim;
  private final TunnelKeys keys;

  /** Used by the thread of the rounds only, until that has ended. */
  private final HostNetworks host;

  private final FaultFinder faults;
  private final LocalContainers containers;
  private final Thread rounds;
  private final Thread events;
  private final AtomicLong repaired = new AtomicLong();

  // Guarded by this.
  private NetworkState state = NetworkState.NONE;

  /** The same with the parts of an update of which others are still to come. */
  private NetworkState arriving = NetworkState.NONE;

  private Consumer<InLine> listener = done -> {};
  private long told = -1;
  private long asked;
  private long done;
  private String problem = "";
  private boolean closed;

  /** Whether the kernel's settings have changed since they were last read. */
  private boolean touched;

  /** Whether services have changed since the last round began. */
  private boolean gathering;

  /** When they were last read. */
  private long looked;

  private NodeNetworks(NodeId self, NetworkEngine engine, HostClaim claim, TunnelKeys keys) {
    this.keys = keys;
    this.claim = claim;
    this.self = self;
    this.engine = engine;
    this.containers = new LocalContainers(self, engine);
    PublishedPorts ports = new PublishedPorts();
    this.host = new HostNetworks(self.value(), keys, ports, this::touch);
    this.faults = new FaultFinder(self, containers, keys);
    faults.watch(this::problem, this::state, ports::heldByOthers);
    this.rounds = Thread.ofPlatform().daemon().name("networks").unstarted(this::run);
    this.events = Thread.ofVirtual().name("network-events").unstarted(this::watch);
  }

  /**
   * Starts to keep the networks of a node, if it can carry any.
   *
   * @param containers runs the containers of the node
   */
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
      return ContainerNetworks.none("another Skep daemon carries the networks of this host");
    }
    NodeNetworks networks = new NodeNetworks(self, engine, claim.get(), TunnelKeys.find());
    networks.rounds.start();
    networks.events.start();
    return networks;
  }

  @Override
  public synchronized void listen(Consumer<InLine> next) {
    listener = next;
  }

  @Override
  public void reportTo(PlainContainers managers) {
    containers.reportTo(managers);
  }

  @Override
  public synchronized void update(NetworkUpdate update) {
    boolean onlyServices =
        !update.complete()
            && update.tasks().isEmpty()
            && update.nodes().isEmpty()
            && update.networks().isEmpty()
            && arriving.services().keySet().containsAll(update.removed());
    arriving = arriving.with(update);
    if (update.complete()) {
      told = -1; // It may come from a new leader, who does not know what this node has applied.
    }
    if (!update.more()) {
      for (String network : state.networks().keySet()) {
        if (!arriving.networks().containsKey(network)) {
          Thread.ofVirtual().name("network-removal").start(() -> release(network));
        }
      }
      state = arriving;
      if (!onlyServices) {
        ask();
      } else if (!gathering) {
        gathering = true;
        notifyAll();
      }
    }
  }

  /** A network of plain containers alone has no task whose end would remove it. */
  private void release(String network) {
    try {
      engine.release(network);
    } catch (EngineException e) {
      LOG.debug("network {} stays on the engine for now", network, e);
    }
  }

  private synchronized NetworkState state() {
    return state;
  }

  private synchronized String problem() {
    return problem;
  }

  private synchronized void ask() {
    asked++;
    notifyAll();
  }

  @Override
  public synchronized void settle() {
    containers.changed();
    ask();
    long mine = asked;
    await(() -> done >= mine);
  }

  @Override
  public void settle(OverlayAttachment attachment) {
    String network = attachment.network().id();
    String address = OverlayNames.ip(attachment);
    await(() -> state.hasAddress(network, address));
    settle();
  }

  private synchronized void await(BooleanSupplier reached) {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!reached.getAsBoolean()) {
      long left = (end - System.nanoTime()) / 1_000_000;
      if (left <= 0 || closed) {
        throw EngineException.unavailable(
            TaskStatus.AWAITS_NETWORKS + (problem.isEmpty() ? "too busy" : problem));
      }
      try {
        wait(left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw EngineException.unavailable("given up while networks are prepared", e);
      }
    }
  }

  @Override
  public void drain(String task, long pid, Duration limit) {
    try {
      Drain.run(this::state, task, pid, limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("given up while a container's requests end", e);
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
  public Optional<String> obstacle(OverlayNetwork network) {
    return network.isEncrypted() && !keys.missing().isEmpty()
        ? Optional.of("network " + network.name() + " is encrypted, and " + keys.missing())
        : Optional.empty();
  }

  @Override
  public Optional<String> tunnelKey() {
    return Optional.of(keys.open()).filter(key -> !key.isEmpty());
  }

  private void watch() {
    while (!isClosed()) {
      try {
        if (engine.forwardsForSwarm()) {
          RouterSolicitations.regain();
        }
        engine.watchNetworks(
            () -> {
              containers.changed();
              ask();
            });
      } catch (EngineException e) {
        LOG.debug("no events of networks", e);
        pause(RETRY, Long.MAX_VALUE);
      }
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private synchronized void touch() {
    touched = true;
    notifyAll();
  }

  /**
   * Waits for some time, but only as long as nobody asks for more than so many rounds. If somebody
   * changes the kernel's settings, it ends soon. Not at once: it may have been the last round.
   */
  private synchronized void pause(Duration most, long rounds) {
    long begin = System.nanoTime();
    try {
      while (!closed && asked <= rounds) {
        Duration limit = gathering ? GATHER : touched && most.compareTo(RETRY) > 0 ? RETRY : most;
        long left = (begin + limit.toNanos() - System.nanoTime()) / 1_000_000;
        if (left <= 0) {
          break;
        }
        wait(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      closed = true;
    }
  }

  private void run() {
    while (!isClosed()) {
      long number;
      NetworkState now;
      boolean look;
      synchronized (this) {
        number = gathering ? ++asked : asked;
        gathering = false;
        now = state;
        // News are passed on at once. What others have changed is looked for afterwards.
        Duration due = touched || !host.isTold() ? CHECK : RARE_CHECK;
        look = number == done || System.nanoTime() - looked > due.toNanos();
        if (look) {
          touched = false;
          looked = System.nanoTime();
        }
      }
      try {
        List<String> repairs = now.nodes().containsKey(self.value()) ? round(now, look) : List.of();
        finished(number, now, repairs);
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException | IOException e) {
        failed(e);
        pause(RETRY, Long.MAX_VALUE);
      }
    }
  }

  private void failed(Exception e) {
    String words = String.valueOf(e.getMessage());
    containers.changed();
    synchronized (this) {
      if (!problem.equals(words)) {
        LOG.warn("networks: {}; will retry", words, e instanceof EngineException ? null : e);
      }
      problem = words;
    }
  }

  private void finished(long number, NetworkState now, List<String> repairs) {
    Consumer<InLine> to;
    boolean fresh;
    synchronized (this) {
      problem = "";
      done = number;
      to = listener;
      fresh = now.version() != told;
      told = now.version();
      notifyAll();
    }
    if (fresh || !repairs.isEmpty()) {
      to.accept(new InLine(now.version(), repairs));
    }
    Duration quiet = host.isTold() ? RARE_CHECK : CHECK;
    pause(containers.haveChanged() ? RETRY : quiet, number);
  }

  /**
   * Compares everything once, and returns what somebody else had changed.
   *
   * @param look whether to read the kernel's settings, too
   */
  private List<String> round(NetworkState all, boolean look)
      throws InterruptedException, IOException {
    Optional<EngineException> lost = containers.refresh(all);
    List<String> repairs = host.align(all, containers.last(), look);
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
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    events.interrupt();
    faults.close();
    try {
      rounds.join(LIMIT);
      host.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      claim.close();
    }
  }
}
