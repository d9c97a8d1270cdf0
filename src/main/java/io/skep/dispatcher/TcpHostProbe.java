package io.skep.dispatcher;

import io.skep.model.NodeId;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Probes a host with a TCP connection to the gossip port. A refused connection also counts as an
 * answer, because the host's kernel sent it. A dead host, or a firewall that drops packets, gives
 * no answer. A running Skep daemon closes the connection; a frozen one leaves it open.
 */
final class TcpHostProbe implements HostProbe {
  private static final int GOSSIP_PORT = 7946;
  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

  /**
   * How long an answer stays valid: longer than the interval between probes, but shorter than the
   * time until a silent node counts as failed, or a host that died in between would seem alive.
   */
  private static final long ANSWER_TTL_NANOS = Duration.ofSeconds(1).toNanos();

  /** How long a probe may be pending before the daemon counts as gone. */
  private static final long REPLY_TIMEOUT_NANOS = Duration.ofMillis(450).toNanos();

  private final int port;
  private final Map<NodeId, Long> answeredAt = new ConcurrentHashMap<>();

  /** The start times of the probes in progress. */
  private final Map<NodeId, Long> startedAt = new ConcurrentHashMap<>();

  private enum Outcome {
    CLOSED,
    REFUSED,
    /** No answer from the host, or none from its daemon. */
    SILENT
  }

  private final Map<NodeId, Outcome> lastOutcomes = new ConcurrentHashMap<>();

  private volatile Set<NodeId> targets = Set.of();

  TcpHostProbe() {
    this(GOSSIP_PORT);
  }

  TcpHostProbe(int port) {
    this.port = port;
  }

  @Override
  public void probe(Map<NodeId, String> hosts) {
    targets = hosts.keySet();
    answeredAt.keySet().retainAll(targets);
    lastOutcomes.keySet().retainAll(targets);
    hosts.forEach(
        (node, address) -> {
          if (startedAt.putIfAbsent(node, System.nanoTime()) == null) {
            Thread.ofVirtual().name("host-probe").start(() -> probeHost(node, address));
          }
        });
  }

  private void probeHost(NodeId node, String address) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, port), CONNECT_TIMEOUT_MILLIS);
      answeredAt.put(node, System.nanoTime());
      socket.setSoTimeout((int) TimeUnit.NANOSECONDS.toMillis(REPLY_TIMEOUT_NANOS));
      lastOutcomes.put(node, isClosed(socket) ? Outcome.CLOSED : Outcome.SILENT);
    } catch (ConnectException refused) {
      answeredAt.put(node, System.nanoTime());
      lastOutcomes.put(node, Outcome.REFUSED);
    } catch (IOException silent) {
      lastOutcomes.put(node, Outcome.SILENT); // No route, or no answer in time.
    } finally {
      startedAt.remove(node);
    }
  }

  private static boolean isClosed(Socket socket) {
    try {
      socket.shutdownOutput();
      var _ = socket.getInputStream().read();
      return true;
    } catch (IOException e) {
      return !(e instanceof SocketTimeoutException);
    }
  }

  @Override
  public boolean hasAnswered(NodeId node) {
    Long at = answeredAt.get(node);
    return at != null && System.nanoTime() - at < ANSWER_TTL_NANOS;
  }

  /** A refusal does not count for a node with an agent session, as it may use another port. */
  @Override
  public Set<NodeId> nodesWithoutDaemon(Predicate<NodeId> hasSession) {
    long now = System.nanoTime();
    return targets.stream()
        .filter(
            node ->
                now - startedAt.getOrDefault(node, now) >= REPLY_TIMEOUT_NANOS
                    || lastOutcomes.get(node) == Outcome.SILENT
                    || (lastOutcomes.get(node) == Outcome.REFUSED && !hasSession.test(node)))
        .collect(Collectors.toSet());
  }
}
