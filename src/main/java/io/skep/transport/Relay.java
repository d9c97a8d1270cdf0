package io.skep.transport;

import io.skep.access.Access;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the connections of two nodes that name the same id at a manager's control port. After the
 * request they leave TLS, as the nodes encrypt from end to end, and the manager only copies bytes.
 * Thread-safe.
 */
public final class Relay {
  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  static final String PATH = "/control/v1/relay/";

  /** How long the first node waits for the second. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** How long a node may be silent. One that has sent all waits for the other to finish. */
  static final Duration SILENCE = Duration.ofHours(1);

  /** The most connections at a time, each of which has a thread and a buffer. */
  private static final int MOST = 128;

  private static final int BUFFER = 128 << 10;

  /** A node's connection; {@code copied} completes when all that it has sent is passed on. */
  private record End(Socket socket, CompletableFuture<End> peer, CompletableFuture<Void> copied) {}

  private final Map<String, End> waiting = new ConcurrentHashMap<>();
  private final Semaphore places = new Semaphore(MOST);

  /** Returns its route. */
  public ControlRoutes routes() {
    return ControlRoutes.none()
        .with(
            "GET",
            PATH + "{id}",
            Access.MEMBER,
            request ->
                CompletableFuture.completedFuture(
                    request.handOver(socket -> serve(request.parameter("id"), socket))));
  }

  /** Returns when the socket may be closed. */
  private void serve(String id, Socket socket) {
    if (!places.tryAcquire()) {
      LOG.warn("relay: a transfer is refused, as {} connections are open", MOST);
      return;
    }
    End own = new End(socket, new CompletableFuture<>(), new CompletableFuture<>());
    try {
      End first = waiting.putIfAbsent(id, own);
      if (first != null) {
        own.peer().complete(waiting.remove(id, first) && first.peer().complete(own) ? first : own);
      }
      End other = own.peer().completeOnTimeout(own, PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
      if (!other.equals(own)) {
        // A virtual thread that never has to wait would keep the sessions' threads from running.
        Thread.ofPlatform().daemon().name("skep-relay").start(() -> copy(own, other.socket()));
        CompletableFuture.allOf(own.copied(), other.copied()).join();
      }
    } finally {
      waiting.remove(id, own);
      places.release();
    }
  }

  private static void copy(End from, Socket to) {
    try {
      InputStream in = from.socket().getInputStream();
      OutputStream out = to.getOutputStream();
      byte[] buffer = new byte[BUFFER];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        out.write(buffer, 0, read);
      }
      to.shutdownOutput();
    } catch (IOException e) {
      LOG.debug("relay: a connection ends: {}", e.toString());
      ControlSocket.quietly(from.socket());
      ControlSocket.quietly(to);
    } finally {
      from.copied().complete(null);
    }
  }
}
