package io.skep.agent.network;

import io.skep.agent.ContainerProcesses.Seen;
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
 * Detects failed tasks and hosts while the daemon has no session with a leader, by probing the
 * other hosts and answering their probes. Idle while there is a session. Thread-safe.
 */
final class LeaderlessWatch {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderlessWatch.class);

  /** No probes start if the session is renewed within this time. */
  private static final Duration RENEWAL = Duration.ofMillis(500);

  /** How long detected failures still apply in a new session, until the leader finds them too. */
  private static final Duration HANDOVER = Duration.ofSeconds(5);

  /** In a larger swarm, TCP probes from every node to every other would delay an election. */
  private static final int MOST_CONNECTING = 32;

  private final String self;
  private final Supplier<NetworkState> state;
  private final Runnable changed;
  private final Thread thread;
  private volatile Map<String, Seen> processes = Map.of();
  private volatile Losses losses = Losses.NONE;

  // Guarded by this.
  private boolean session = true;
  private boolean closed;

  /** {@code onChange} is called whenever the detected failures have changed. */
  LeaderlessWatch(String self, Supplier<NetworkState> state, Runnable changed) {
    this.self = self;
    this.state = state;
    this.changed = changed;
    this.thread = Thread.ofVirtual().name("leaderless-watch").unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  synchronized void session(boolean open) {
    session = open;
    notifyAll();
  }

  void watch(Map<String, Seen> own) {
    processes = own;
  }

  Losses losses() {
    return losses;
  }

  /** Stops the watch, and waits until it no longer answers probes. */
  void close() throws InterruptedException {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    thread.join(NetworkRounds.LIMIT);
  }

  private void run() {
    try {
      while (!isClosed()) {
        if (!awaitSession(false, losses.equals(Losses.NONE) ? Duration.ofDays(1) : HANDOVER)) {
          found(Losses.NONE);
        } else if (!awaitSession(true, RENEWAL)) {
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
  private synchronized boolean awaitSession(boolean open, Duration limit)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (!closed && session != open && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    return closed || session == open;
  }

  private void probe() throws InterruptedException {
    NetworkState first = state.get();
    Peer own = first.nodes().get(self);
    if (own == null) {
      return;
    }
    DeadHosts hosts = new DeadHosts();
    boolean small = first.nodes().size() <= MOST_CONNECTING;
    try (PeerProbes peers =
            new PeerProbes(
                self, new UdpTaskProber(System::nanoTime), node -> small && hosts.isDead(node));
        ProbeResponder _ = respond(own, first.port())) {
      peers.know(losses);
      do {
        found(peers.look(state.get(), processes));
      } while (!awaitSession(true, PeerProbes.INTERVAL));
    }
  }

  private @Nullable ProbeResponder respond(Peer own, int port) throws InterruptedException {
    try {
      return ProbeResponder.start(Overlays.ownAddress(own), port, () -> processes);
    } catch (IOException | RuntimeException e) {
      LOG.warn("cannot tell other nodes which tasks run here: {}", e.getMessage());
      return null;
    }
  }

  private void found(Losses now) {
    if (!now.equals(losses)) {
      if (!now.equals(Losses.NONE)) {
        LOG.info(
            "without a leader, connections avoid {} ended tasks and {} lost hosts",
            now.tasks().size(),
            now.nodes().size());
      }
      losses = now;
      changed.run();
    }
  }
}
