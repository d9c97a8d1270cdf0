package io.skep.membership;

import io.skep.model.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects which nodes are alive, with Pekko Cluster. The leader splits the nodes into small groups
 * and names a seed node for each. Each node runs a separate actor system that joins its group's
 * seed. If the others have removed this node, or it has lost the seed, it restarts that actor
 * system and joins again. Methods return immediately; their work is done on a separate thread.
 */
public final class Gossip implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Gossip.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(7);

  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("gossip").factory());
  private final List<GossipListener> listeners = new CopyOnWriteArrayList<>();
  private final GossipInstance.Starter starter;
  private final SeedNode seedNode;
  private volatile GossipInstance instance; // the current actor system; replaced at a restart
  private volatile boolean closed;
  private volatile Map<NodeId, Liveness> nodes = Map.of();
  private volatile Set<NodeId> departed = Set.of();

  private Gossip(GossipInstance.Starter starter, GossipSettings settings) {
    this.starter = starter;
    this.seedNode = new SeedNode(settings);
    this.instance = new GossipInstance(starter, this::onViewChanged);
  }

  /**
   * Starts listening. The node is alone until {@link #becomeSeed} or {@link #joinSeed} is called.
   *
   * @param bind if its port is in use, another is chosen with a warning; throws if none is free
   * @param advertised host at which other nodes reach this one
   * @param tls has this node's certificate and decides which nodes to trust. Renewed certificates
   *     and removed nodes are respected from the next handshake on
   */
  public static Gossip start(
      GossipAddress bind, String advertised, NodeId self, SSLContext tls, GossipSettings settings) {
    GossipAddress bound = GossipPorts.findFree(bind);
    GossipAddress advertisedAddress = new GossipAddress(advertised, bound.port());
    Gossip gossip =
        new Gossip(
            listener -> GossipSystem.start(bound, advertisedAddress, self, settings, tls, listener),
            settings);
    gossip.onViewChanged(MembershipView.EMPTY);
    gossip.scheduleTicks(settings.heartbeat());
    return gossip;
  }

  private void scheduleTicks(Duration tick) {
    var _ =
        executor.scheduleWithFixedDelay(
            this::tick, tick.toMillis(), tick.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** This node's gossip address, with the actual port, which is kept when gossip restarts. */
  public GossipAddress address() {
    return instance.address();
  }

  /** The current liveness of all nodes, except those that never joined or have left. */
  public Map<NodeId, Liveness> nodes() {
    return nodes;
  }

  /** Nodes that are unreachable or have left. Excludes nodes never seen, which may yet join. */
  public Set<NodeId> missing() {
    Set<NodeId> all = new HashSet<>(departed);
    nodes.forEach(
        (node, liveness) -> {
          if (liveness == Liveness.UNREACHABLE) {
            all.add(node);
          }
        });
    return all;
  }

  /** The members of the Pekko cluster. A node that has restarted may appear several times. */
  MembershipView view() {
    return instance.view();
  }

  /** Adds a listener. It is called with the current state, and after each change. */
  public void listen(GossipListener listener) {
    submit(
        () -> {
          listeners.add(listener);
          listener.changed(nodes);
        });
  }

  /** Makes this node the seed. Does nothing if it is already connected to others. */
  public void becomeSeed() {
    submit(() -> seedNode.becomeSeed(instance));
  }

  /** Joins the seed at this address, unless already done. */
  public void joinSeed(GossipAddress seed) {
    submit(() -> seedNode.useSeed(seed, instance));
  }

  /** Leaves the current Pekko cluster, and stays alone until a seed is named. */
  public void reset() {
    submit(
        () -> {
          seedNode.forgetSeed();
          instance.leave();
          restart();
        });
  }

  /** Forgets the seed. Called when no leader is known, because the address may be outdated. */
  public void forgetSeed() {
    submit(seedNode::forgetSeed);
  }

  /** Removes a node that has left the swarm from the members. To be called on the leader. */
  public void remove(NodeId node) {
    submit(() -> instance.view().memberAddresses(node).forEach(instance::down));
  }

  private void submit(Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException closed) {
      LOG.debug("gossip: already closed", closed);
    }
  }

  /** Runs on actor threads. Ignores the argument, and publishes the view that is latest by then. */
  private void onViewChanged(MembershipView view) {
    submit(() -> publish(instance.view()));
  }

  private void publish(MembershipView view) {
    Map<NodeId, Liveness> current = Map.copyOf(view.livenessByNode());
    if (!current.equals(nodes)) {
      LOG.info("gossip: {}, {} nodes", changes(current), current.size());
      departed = departedNodes(current.keySet(), view.equals(MembershipView.EMPTY));
      nodes = current;
      listeners.forEach(listener -> listener.changed(current));
    }
  }

  /** Returns only the changed nodes, so that the log does not list all nodes each time. */
  private Map<NodeId, String> changes(Map<NodeId, Liveness> current) {
    Map<NodeId, String> changes = new TreeMap<>();
    current.forEach(
        (node, liveness) -> {
          if (liveness != nodes.get(node)) {
            changes.put(node, liveness.name());
          }
        });
    nodes.keySet().stream()
        .filter(node -> !current.containsKey(node))
        .forEach(node -> changes.put(node, "GONE"));
    return changes;
  }

  /** Returns the nodes seen since the last restart that are absent; uses the old {@link #nodes}. */
  private Set<NodeId> departedNodes(Set<NodeId> members, boolean restarted) {
    Set<NodeId> gone = new HashSet<>(restarted ? Set.of() : departed);
    if (!restarted) {
      gone.addAll(nodes.keySet());
    }
    gone.removeAll(members);
    return Set.copyOf(gone);
  }

  private void tick() {
    if (closed) {
      return;
    }
    try {
      if (instance.hasStopped()) {
        LOG.warn("gossip: this node was removed by the others; restarting");
        restart();
      } else if (seedNode.hasLostSeed(instance)) {
        LOG.warn("gossip: lost the seed; restarting");
        restart();
      } else {
        seedNode.removeStaleMembers(instance);
      }
    } catch (Exception e) {
      // The port may still be in use, or Pekko has thrown an undeclared TimeoutException.
      LOG.warn("gossip: restart failed, will retry", e);
    }
  }

  private void restart() {
    instance.stop();
    instance = new GossipInstance(starter, this::onViewChanged);
    publish(MembershipView.EMPTY);
    seedNode.join(instance);
  }

  /** Stops without notifying the other nodes, like a crash. Meant for an immediate restart. */
  public void kill() {
    shutDown(() -> instance.stop());
  }

  /** Leaves the cluster, which notifies the other nodes, and stops. Takes a few seconds at most. */
  @Override
  public void close() {
    shutDown(() -> instance.leave());
  }

  private void shutDown(Runnable finalTask) {
    closed = true;
    try {
      executor.submit(finalTask).get(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("gossip: already closed", e);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("gossip: failed to stop in time", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      executor.shutdownNow();
    }
  }
}
