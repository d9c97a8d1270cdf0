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
 * no answer. A running daemon closes the connection; a frozen daemon leaves it open.
 */
final class TcpHostProbe implements HostProbe {
  private static final int GOSSIP_PORT = 7946;
  private static final int PATIENCE_MILLIS = 1_000;

  /**
   * How long an answer stays valid. Must be longer than the interval between probes, and shorter
   * than the time until a silent node counts as failed, or a host that died in between would seem
   * alive.
   */
  private static final long FRESH = Duration.ofSeconds(1).toNanos();

  /** How long a probe may be pending before the daemon counts as gone. */
  private static final long WAITED = Duration.ofMillis(450).toNanos();

  private final int port;
  private final Map<NodeId, Long> answered = new ConcurrentHashMap<>();

  /** The start times of the probes in progress. */
  private final Map<NodeId, Long> asking = new ConcurrentHashMap<>();

  private enum Outcome {
    CLOSED,
    REFUSED,
    /** No answer from the host, or none from its daemon. */
    SILENT
  }

  private final Map<NodeId, Outcome> last = new ConcurrentHashMap<>();

  private volatile Set<NodeId> wanted = Set.of();

  TcpHostProbe() {
    this(GOSSIP_PORT);
  }

  TcpHostProbe(int port) {
    this.port = port;
  }

  @Override
  public void ask(Map<NodeId, String> hosts) {
    wanted = hosts.keySet();
    answered.keySet().retainAll(wanted);
    last.keySet().retainAll(wanted);
    hosts.forEach(
        (node, address) -> {
          if (asking.putIfAbsent(node, System.nanoTime()) == null) {
            Thread.ofVirtual().name("host-probe").start(() -> ask(node, address));
          }
        });
  }

  private void ask(NodeId node, String address) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, port), PATIENCE_MILLIS);
      answered.put(node, System.nanoTime());
      socket.setSoTimeout((int) TimeUnit.NANOSECONDS.toMillis(WAITED));
      last.put(node, isClosed(socket) ? Outcome.CLOSED : Outcome.SILENT);
    } catch (ConnectException refused) {
      answered.put(node, System.nanoTime());
      last.put(node, Outcome.REFUSED);
    } catch (IOException silent) {
      last.put(node, Outcome.SILENT); // No route, or no answer in time.
    } finally {
      asking.remove(node);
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
  public boolean answers(NodeId node) {
    Long at = answered.get(node);
    return at != null && System.nanoTime() - at < FRESH;
  }

  @Override
  public Set<NodeId> absent(Predicate<NodeId> hasSession) {
    long now = System.nanoTime();
    return wanted.stream()
        .filter(
            node ->
                now - asking.getOrDefault(node, now) >= WAITED
                    || last.get(node) == Outcome.SILENT
                    || (last.get(node) == Outcome.REFUSED && !hasSession.test(node)))
        .collect(Collectors.toSet());
  }
}
