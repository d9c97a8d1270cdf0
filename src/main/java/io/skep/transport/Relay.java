package io.skep.transport;

import io.skep.access.Access;
import io.skep.protocol.Ticket;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays a data transfer between two nodes that present the same ticket ID at a manager's control
 * port. After the request both connections stop using TLS, because the nodes encrypt end to end,
 * and the manager only copies bytes. Thread-safe.
 */
public final class Relay {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  static final String PATH = "/control/v1/relay/";

  /** How long the first node waits for the second. */
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(30);

  /** The read timeout. It is long because a node that has sent everything waits for the other. */
  static final Duration IDLE_TIMEOUT = Duration.ofHours(1);

  /** Limited because each connection takes a thread and a buffer. */
  private static final int MAX_CONNECTIONS = 128;

  private static final int BUFFER_BYTES = 128 << 10;

  /** How often to check whether this manager, as one end of a transfer, has closed the socket. */
  private static final Duration CLOSE_POLL_INTERVAL = Duration.ofMillis(250);

  /**
   * One of the two nodes of a transfer; the socket is null for this manager itself. {@code copied}
   * completes when everything that the node has sent is forwarded.
   */
  private record Endpoint(
      @Nullable Socket socket, CompletableFuture<Endpoint> peer, CompletableFuture<Void> copied) {
    static Endpoint of(@Nullable Socket socket) {
      return new Endpoint(socket, new CompletableFuture<>(), new CompletableFuture<>());
    }
  }

  private final Map<String, Endpoint> waiting = new ConcurrentHashMap<>();
  private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);

  public ControlRoutes routes() {
    return ControlRoutes.none()
        .with(
            "GET",
            PATH + "{id}",
            Access.MEMBER,
            request ->
                CompletableFuture.completedFuture(
                    request.switchToRawSocket(
                        connection -> serve(request.pathParameter("id"), connection.socket()))));
  }

  /**
   * Returns a connection to the other node of a transfer; blocks. If this node is the relay, that
   * is the connection that the other node has opened, so no handshake or copying is needed.
   */
  public Socket dial(Ticket ticket, ControlClient client) throws IOException {
    if (!ticket.relay().equals(Ticket.LOCAL_RELAY)) {
      return client.relay(ticket);
    }
    Socket other = awaitPeer(ticket.id(), Endpoint.of(null)).map(Endpoint::socket).orElse(null);
    if (other == null) {
      throw new IOException("the other node has not called");
    }
    return other;
  }

  /** Returns when the socket may be closed. */
  private void serve(String id, Socket socket) {
    if (!permits.tryAcquire()) {
      LOG.warn("relay: a transfer is refused, as {} connections are open", MAX_CONNECTIONS);
      return;
    }
    try {
      Endpoint own = Endpoint.of(socket);
      awaitPeer(id, own).ifPresent(other -> forward(own, socket, other));
    } finally {
      permits.release();
    }
  }

  /** Waits for the other node with this ID; returns empty on timeout or interruption. */
  private Optional<Endpoint> awaitPeer(String id, Endpoint own) {
    Endpoint first = waiting.putIfAbsent(id, own);
    if (first != null) {
      own.peer().complete(waiting.remove(id, first) && first.peer().complete(own) ? first : own);
    }
    try {
      var _ = own.peer().get(PEER_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("relay: the other end has not come");
    }
    own.peer().complete(own); // being its own peer means that there is none
    waiting.remove(id, own);
    return Optional.of(own.peer().join()).filter(other -> !other.equals(own));
  }

  private static void forward(Endpoint own, Socket socket, Endpoint other) {
    Socket to = other.socket();
    if (to == null) {
      while (!socket.isClosed() && !Thread.currentThread().isInterrupted()) {
        LockSupport.parkNanos(CLOSE_POLL_INTERVAL.toNanos());
      }
      return;
    }
    // A platform thread, because a virtual thread that never blocks would starve agent sessions.
    Thread.ofPlatform().daemon().name("skep-relay").start(() -> copy(socket, to, own.copied()));
    CompletableFuture.allOf(own.copied(), other.copied()).join();
  }

  private static void copy(Socket from, Socket to, CompletableFuture<Void> copied) {
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        out.write(buffer, 0, read);
      }
      to.shutdownOutput();
    } catch (IOException e) {
      LOG.debug("relay: a connection ends: {}", e.toString());
      ControlSocket.closeQuietly(from);
      ControlSocket.closeQuietly(to);
    } finally {
      copied.complete(null);
    }
  }
}
