package io.skep.transport;

import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import io.skep.model.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A manager's control port, the API that other nodes call. It serves HTTP and channels (streams of
 * length-prefixed messages) over TLS 1.3. A client certificate is optional; each route decides if
 * it needs one. The handshake fails for a certificate of another swarm or of a removed node.
 */
public final class ControlServer {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
  private static final Logger LOG = LoggerFactory.getLogger(ControlServer.class);
  private static final Duration ACCEPT_RETRY_DELAY = Duration.ofMillis(100);
  private static final int BACKLOG = 1024;

  private final ServerSocket listener;
  private final SSLContext tls;
  private final ControlSettings settings;
  private final ChannelServer channels;
  private final HttpConnectionServer http;
  private final Semaphore connectionPermits;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final PeerConnection.Registry openConnections = new PeerConnection.Registry();
  private final Thread acceptor = Thread.ofVirtual().name("control").unstarted(this::acceptAll);

  private ControlServer(
      ServerSocket listener,
      SSLContext tls,
      ControlRequestHandler handler,
      ControlSettings settings,
      Materializer materializer) {
    this.listener = listener;
    this.tls = tls;
    this.settings = settings;
    this.channels = new ChannelServer(handler, settings, materializer);
    this.http = new HttpConnectionServer(handler, settings, materializer);
    this.connectionPermits = new Semaphore(settings.maxConnections());
  }

  /**
   * Opens the port; fails if it is in use. {@code allowed} is evaluated at each handshake and each
   * request, and tells whether the swarm currently lets the node act in its role.
   */
  public static CompletionStage<ControlServer> start(
      ClassicActorSystemProvider system,
      InetSocketAddress bind,
      Credentials credentials,
      Predicate<Identity> allowed,
      ControlRoutes routes,
      ControlSettings settings) {
    Materializer materializer = SystemMaterializer.get(system).materializer();
    // The handshake needs only a worker's rights; the role is checked for each request.
    SSLContext tls = credentials.context(peer -> allowed.test(peer.asWorker()));
    ControlRequestHandler controlRequestHandler =
        new ControlRequestHandler(allowed, routes, settings, materializer);
    try {
      ServerSocket listener =
          new ServerSocket(bind.getPort(), BACKLOG, InetAddress.getByName(bind.getHostString()));
      ControlServer server =
          new ControlServer(listener, tls, controlRequestHandler, settings, materializer);
      server.acceptor.start();
      system
          .classicSystem()
          .registerOnTermination(
              () -> {
                server.close(Duration.ZERO);
              });
      return CompletableFuture.completedFuture(server);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void acceptAll() {
    try {
      while (!listener.isClosed()) {
        connectionPermits.acquire();
        try {
          Socket tcp = listener.accept();
          sockets.add(tcp);
          Thread.startVirtualThread(() -> serve(tcp));
        } catch (IOException e) {
          connectionPermits.release();
          LOG.debug("control: cannot accept a connection", e);
          Thread.sleep(ACCEPT_RETRY_DELAY);
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void serve(Socket tcp) {
    try (tcp) {
      tcp.setSoTimeout(ControlSocket.millis(settings.idleTimeout()));
      ControlSocket socket = ControlSocket.accept(tcp, tls);
      PeerConnection connection = new PeerConnection(openConnections, socket);
      try {
        if (socket.isChannel()) {
          channels.serve(socket, connection);
        } else {
          http.serve(socket, connection);
        }
      } finally {
        connection.unregister();
      }
    } catch (IOException | CompletionException | IllegalStateException e) {
      LOG.debug("control: the connection of {} ends: {}", tcp.getInetAddress(), e.toString());
    } finally {
      sockets.remove(tcp);
      connectionPermits.release();
    }
  }

  public InetSocketAddress localAddress() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  /** Closes all connections of a node, including its agent's. A reconnect is checked again. */
  public void disconnect(NodeId node) {
    openConnections.closeAll(node);
  }

  public int connectionCount(NodeId node) {
    return openConnections.count(node);
  }

  /** Closes the port, waits briefly for requests in progress, then closes all connections. */
  public CompletionStage<Done> stop() {
    return CompletableFuture.runAsync(() -> close(STOP_TIMEOUT), Thread::startVirtualThread)
        .thenApply(closed -> Done.getInstance());
  }

  private void close(Duration timeout) {
    ControlSocket.closeQuietly(listener);
    acceptor.interrupt();
    try {
      acceptor.join();
      sockets.forEach(tcp -> ControlSocket.closeQuietly(tcp::shutdownInput));
      var _ =
          connectionPermits.tryAcquire(
              settings.maxConnections(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    sockets.forEach(ControlSocket::closeQuietly);
  }
}
