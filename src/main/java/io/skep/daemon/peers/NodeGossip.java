package io.skep.daemon.peers;

import io.skep.ca.Identity;
import io.skep.dispatcher.GossipCells;
import io.skep.membership.Gossip;
import io.skep.membership.GossipAddress;
import io.skep.membership.GossipSettings;
import io.skep.membership.Liveness;
import io.skep.model.NodeId;
import io.skep.node.SwarmState;
import io.skep.protocol.Frame;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's gossip, which detects failed nodes. A large swarm is split into cells, groups of
 * nodes with a gossip of their own; cell 0 is the leader's. The other cells report to the leader in
 * {@link Frame.Neighbours} messages. The gossip starts in the background, with retries, because
 * without it failures are merely detected later.
 */
public final class NodeGossip implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeGossip.class);
  private static final Duration REGISTRATION_POLL_INTERVAL = Duration.ofSeconds(2);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(15);
  private static final int MAX_REPORTED_MISSING = 4 * GossipCells.MAX_CELL_WORKERS;

  private @Nullable Gossip gossip;

  /** The latest change of seed (the node to join through), to apply once the gossip has started. */
  private @Nullable Consumer<Gossip> seedChange;

  private final GossipCells cells = new GossipCells();

  /** The cell that this node was last assigned to; negative before the first assignment. */
  private int cell = -1;

  private @Nullable Consumer<Frame.Neighbours> reportListener;
  private Frame.@Nullable Neighbours lastReport;
  private boolean closed;
  private final Lock startLock = new ReentrantLock();
  private final CompletableFuture<Void> listening = new CompletableFuture<>();

  /**
   * Starts the gossip on a separate thread, among the nodes that {@code allowed} accepts. A node
   * outside of the Raft group waits until it {@code isReady} (registered by the managers in its
   * role), so that the gossip does not compete for CPU with the join and the first tasks.
   */
  public void start(NodeContext context, Predicate<Identity> allowed, BooleanSupplier isReady) {
    SwarmState state = context.state();
    GossipSettings settings = context.settings().membership().gossip();
    startWhen(
        state.member() ? Duration.ZERO : REGISTRATION_POLL_INTERVAL, // member: of the Raft group
        settings.seedTimeout(),
        () -> state.member() || isReady.getAsBoolean(),
        () ->
            Gossip.start(
                new GossipAddress(state.bindHost(), state.gossipPort()),
                state.advertiseAddress(),
                state.nodeId(),
                // TLS that also cuts off removed peers. A peer's role does not matter.
                context.credentials().revocableContext(peer -> allowed.test(peer.asWorker())),
                settings));
  }

  private void startWhen(
      Duration interval, Duration retryDelay, BooleanSupplier isDue, Callable<Gossip> starter) {
    runAfter(
        interval,
        () -> {
          if (isDue.getAsBoolean()) {
            openUnderLock(retryDelay, starter);
          } else if (!isClosed()) {
            startWhen(interval, retryDelay, isDue, starter);
          }
        });
  }

  void startAfter(Duration delay, Duration retryDelay, Callable<Gossip> starter) {
    runAfter(delay, () -> openUnderLock(retryDelay, starter));
  }

  private static void runAfter(Duration delay, Runnable action) {
    CompletableFuture.delayedExecutor(
            delay.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
        .execute(action);
  }

  private void openUnderLock(Duration retryDelay, Callable<Gossip> starter) {
    startLock.lock();
    try {
      open(retryDelay, starter);
    } finally {
      startLock.unlock();
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private void open(Duration retryDelay, Callable<Gossip> starter) {
    if (isClosed()) {
      return;
    }
    Gossip started;
    try {
      started = starter.call();
    } catch (Exception e) {
      LOG.warn("could not start the gossip; will retry in {} s", retryDelay.toSeconds(), e);
      startAfter(retryDelay, retryDelay, starter);
      return;
    }
    if (!installUnlessClosed(started)) {
      started.close();
    }
    listening.complete(null);
  }

  public void whenStarted(Runnable action) {
    var _ = listening.thenRun(action);
  }

  private synchronized boolean installUnlessClosed(Gossip started) {
    if (closed) {
      return false;
    }
    gossip = started;
    started.listen(nodes -> report());
    if (seedChange != null) {
      seedChange.accept(started);
    }
    return true;
  }

  /** Makes this node, as the leader, the seed through which the other nodes join the gossip. */
  public void becomeSeed() {
    changeSeed(0, Gossip::becomeSeed);
  }

  void joinLeader(String leaderAddress) {
    GossipAddress address = GossipAddress.parse(leaderAddress);
    changeSeed(0, running -> running.joinSeed(address));
  }

  /** Joins a cell other than the leader's, and reports each change of its missing nodes. */
  synchronized void join(Frame.Cell assignment, Consumer<Frame.Neighbours> listener) {
    String seed = assignment.seed();
    changeSeed(
        assignment.number(),
        seed == null ? Gossip::forgetSeed : running -> running.joinSeed(GossipAddress.parse(seed)));
    reportListener = listener;
    lastReport = null; // Report again, because the leader may be new.
    report();
  }

  private synchronized void report() {
    Gossip running = gossip;
    if (running == null || reportListener == null || cell <= 0) {
      return;
    }
    List<NodeId> missing = running.missing().stream().sorted().limit(MAX_REPORTED_MISSING).toList();
    // The third argument says that this node reaches no other node.
    Frame.Neighbours current =
        new Frame.Neighbours(cell, running.address().toString(), reachable().size() <= 1, missing);
    if (!current.equals(lastReport)) {
      lastReport = current;
      reportListener.accept(current);
    }
  }

  private synchronized void changeSeed(int newCell, Consumer<Gossip> next) {
    if (cell >= 0 && cell != newCell && gossip != null && !closed) {
      gossip.reset();
    }
    cell = newCell;
    changeSeed(next);
  }

  /** The reports from the other cells; filled while this node is the leader. */
  public GossipCells cells() {
    return cells;
  }

  /** Called when the leader's gossip address is no longer known. */
  public void onLeaderLost() {
    changeSeed(Gossip::forgetSeed);
  }

  private synchronized void changeSeed(Consumer<Gossip> next) {
    seedChange = next;
    if (gossip != null && !closed) {
      next.accept(gossip);
    }
  }

  /** This node's gossip address; empty before the gossip has started. */
  public synchronized Optional<String> address() {
    return Optional.ofNullable(gossip).map(running -> running.address().toString());
  }

  /**
   * The nodes that the gossip of their cell reports as unreachable or as having left. Nodes that
   * have not joined the gossip yet are not included: after a restart of this manager, agents may
   * take longer to reconnect than the gossip takes to detect a failure.
   */
  public synchronized Set<NodeId> unreachableNodes(SwarmView view) {
    return cells.unreachableNodes(view, gossip == null ? Set.of() : gossip.missing());
  }

  /** The nodes that have no gossip contact with their cell, as far as this node knows. */
  public Set<NodeId> isolatedNodes(SwarmView view) {
    return cells.isolatedNodes(view, reachable());
  }

  public synchronized void removeDepartedNode(NodeId node) {
    if (gossip != null) {
      gossip.remove(node);
    }
  }

  @Override
  public void close() {
    stop(Gossip::close);
  }

  /**
   * Stops without leaving the gossip, as in a crash, for a restart that is over before other nodes
   * detect it. Waits for a start in progress, because the next gossip needs the same port.
   */
  public void kill() {
    stop(Gossip::kill);
    try {
      if (startLock.tryLock(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        startLock.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void stop(Consumer<Gossip> stopAction) {
    Gossip running;
    synchronized (this) {
      closed = true;
      running = gossip;
    }
    if (running != null) {
      stopAction.accept(running);
    }
  }

  public synchronized Set<NodeId> reachable() {
    return gossip == null
        ? Set.of()
        : gossip.nodes().entrySet().stream()
            .filter(each -> each.getValue() == Liveness.REACHABLE)
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
  }
}
