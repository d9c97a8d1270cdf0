package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import com.datastax.oss.driver.api.core.metadata.NodeStateListenerBase;
import com.datastax.oss.driver.api.core.session.Session;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs once per outage why a Cassandra node is down; the driver logs every attempt or none. */
final class NodeOutages extends NodeStateListenerBase {
  private static final Logger LOG = LoggerFactory.getLogger(NodeOutages.class);
  private static final int PROBE_TIMEOUT_MILLIS = 2_000;

  private final Optional<NodeTls> tls;
  private final Set<String> reportedDown = ConcurrentHashMap.newKeySet();
  private volatile boolean ready;

  NodeOutages(Optional<NodeTls> tls) {
    this.tls = tls;
  }

  /** Starts reporting. A session that fails to open is reported by its caller instead. */
  @Override
  public void onSessionReady(Session session) {
    ready = true;
    session.getMetadata().getNodes().values().stream()
        .filter(node -> node.getState() == NodeState.DOWN)
        .forEach(this::onDown);
  }

  @Override
  public void onDown(Node node) {
    if (ready) {
      Thread.ofVirtual().name("cassandra-node-down").start(() -> report(node));
    }
  }

  @Override
  public void onUp(Node node) {
    if (reportedDown.remove(address(node))) {
      LOG.info("Cassandra node {} is connected again", address(node));
    }
  }

  @Override
  public void close() {}

  static String address(Node node) {
    var socket = (InetSocketAddress) node.getEndPoint().resolve();
    var host =
        socket.isUnresolved() ? socket.getHostString() : socket.getAddress().getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + socket.getPort();
  }

  /** Finds out why a node is unreachable by connecting to it again. May block for seconds. */
  String reason(Node node) {
    var endPoint = (InetSocketAddress) node.getEndPoint().resolve();
    var target =
        endPoint.isUnresolved()
            ? new InetSocketAddress(endPoint.getHostString(), endPoint.getPort())
            : endPoint;
    try (var socket = new Socket()) {
      socket.connect(target, PROBE_TIMEOUT_MILLIS);
      socket.setSoTimeout(PROBE_TIMEOUT_MILLIS);
      if (tls.isPresent()) {
        tls.get().handshake(socket, endPoint);
      }
      return "it accepts connections, but does not answer or refuses the login";
    } catch (IOException e) {
      return Objects.requireNonNullElse(e.getMessage(), e.toString());
    }
  }

  private void report(Node node) {
    var reason = reason(node);
    if (node.getState() != NodeState.UP && reportedDown.add(address(node))) {
      LOG.warn("no connection to Cassandra node {}: {}", address(node), reason);
    }
  }
}
