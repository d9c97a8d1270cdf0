package io.skep.agent.network;

import io.skep.agent.host.ContainerProcesses.ContainerProcess;
import io.skep.agent.network.datapath.Overlays;
import io.skep.agent.network.standin.PeerProbes;
import io.skep.agent.network.standin.ProbeResponder;
import io.skep.agent.network.state.DetectedFailures;
import io.skep.agent.network.state.NetworkState;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.probe.UdpTaskProber;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects failed tasks and hosts while this node has no session with a leader, by probing the other
 * hosts and answering their probes. Idle while there is a session. Thread-safe.
 */
final class LeaderlessWatch {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderlessWatch.class);

  /** No probes start if the session is renewed within this time. */
  private static final Duration RENEWAL_GRACE = Duration.ofMillis(500);

  /** How long detected failures still apply in a new session, until the leader finds them too. */
  private static final Duration HANDOVER_PERIOD = Duration.ofSeconds(5);

  /** In a larger swarm, TCP probes from every node to every other would delay an election. */
  private static final int MAX_NODES_FOR_TCP_PROBES = 32;

  private final String selfId;
  private final Supplier<NetworkState> state;
  private final Runnable onChange;
  private final Thread thread;
  private volatile Map<String, ContainerProcess> processes = Map.of();
  private volatile DetectedFailures failures = DetectedFailures.NONE;

  // Guarded by this.
  private boolean sessionOpen = true;
  private boolean closed;

  /** {@code onChange} is called whenever the detected failures have changed. */
  LeaderlessWatch(String selfId, Supplier<NetworkState> state, Runnable onChange) {
    this.selfId = selfId;
    this.state = state;
    this.onChange = onChange;
    this.thread = Thread.ofVirtual().name("leaderless-watch").unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  synchronized void setSessionOpen(boolean open) {
    sessionOpen = open;
    notifyAll();
  }

  void watch(Map<String, ContainerProcess> taskProcesses) {
    processes = taskProcesses;
  }

  DetectedFailures failures() {
    return failures;
  }

  /** Stops the watch, and waits until it no longer answers probes. */
  void close() throws InterruptedException {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    thread.join(NetworkReconcileLoop.AWAIT_TIMEOUT);
  }

  private void run() {
    try {
      // Clears old failures while the session lasts; probes if it ends and is not renewed in time.
      while (!isClosed()) {
        if (!awaitSession(
            false, failures.equals(DetectedFailures.NONE) ? Duration.ofDays(1) : HANDOVER_PERIOD)) {
          publish(DetectedFailures.NONE);
        } else if (!awaitSession(true, RENEWAL_GRACE)) {
          probe();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  /** Waits until the session is in the given state or the watch is closed; false on timeout. */
  private synchronized boolean awaitSession(boolean open, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!closed && sessionOpen != open && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
    return closed || sessionOpen == open;
  }

  private void probe() throws InterruptedException {
    NetworkState initialState = state.get();
    Peer selfPeer = initialState.nodes().get(selfId);
    if (selfPeer == null) {
      return;
    }
    DeadHostDetector hosts = new DeadHostDetector();
    boolean useTcp = initialState.nodes().size() <= MAX_NODES_FOR_TCP_PROBES;
    try (PeerProbes peers =
            new PeerProbes(
                selfId, new UdpTaskProber(System::nanoTime), node -> useTcp && hosts.isDead(node));
        ProbeResponder _ = startResponder(selfPeer, initialState.port())) {
      peers.addEndedTasks(failures); // Tasks that were found ended stay so.
      do {
        publish(peers.poll(state.get(), processes));
      } while (!awaitSession(true, PeerProbes.INTERVAL));
    }
  }

  private @Nullable ProbeResponder startResponder(Peer selfPeer, int port)
      throws InterruptedException {
    try {
      return ProbeResponder.start(Overlays.sourceAddress(selfPeer), port, () -> processes);
    } catch (IOException | RuntimeException e) {
      LOG.warn("cannot tell other nodes which tasks run here: {}", e.getMessage());
      return null;
    }
  }

  private void publish(DetectedFailures detected) {
    if (!detected.equals(failures)) {
      if (!detected.equals(DetectedFailures.NONE)) {
        LOG.info(
            "without a leader, connections avoid {} ended tasks and {} lost hosts",
            detected.tasks().size(),
            detected.nodes().size());
      }
      failures = detected;
      onChange.run();
    }
  }
}
