package io.skep.api.http;

import io.skep.api.http.message.SocketDuplex;
import io.skep.model.limit.Exceeded;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of the Docker API, on unix sockets and TCP ports. Each connection has its own
 * virtual thread. Requests that match no route are passed to the Docker Engine.
 */
public final class ApiServer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);
  private static final int SHUTDOWN_GRACE_SECONDS = 2;

  /** How long a client may keep a connection open without authenticating. */
  private static final int AUTH_TIMEOUT_SECONDS = 30;

  /** How long a connection over a limit stays open to send a request and get the refusal. */
  private static final int REFUSAL_TIMEOUT_SECONDS = 5;

  private final RequestFilter filter;
  private final ClientQuotas quotas;
  private final ApiService service;
  private final EngineUpstream engine;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final List<Listener> adopted = new CopyOnWriteArrayList<>();
  private final ConcurrentMap<SocketDuplex, CompletableFuture<Void>> clients =
      new ConcurrentHashMap<>();

  private ApiServer(RequestFilter filter, ApiService service, EngineUpstream engine) {
    this.filter = filter;
    this.service = service;
    this.quotas = new ClientQuotas(service.limits(), System::nanoTime);
    this.engine = engine;
  }

  /** Starts on at least one address, replacing a stale socket. A failed bind leaves none open. */
  public static ApiServer start(
      ActorSystem<?> system,
      List<ListenAddress> addresses,
      Router router,
      EngineUpstream engine,
      RequestFilter filter)
      throws IOException {
    ApiServer server =
        new ApiServer(filter, new ApiService(system, router, engine::oldestVersion), engine);
    try {
      for (ListenAddress address : addresses) {
        server.listeners.add(Listener.open(address));
      }
    } catch (IOException bindFailure) {
      server.close();
      throw bindFailure;
    }
    server.listeners.forEach(listener -> listener.start(server::serve));
    return server;
  }

  /**
   * Serves routes without authentication and without a Docker Engine behind them. The routes must
   * be read-only and must not reveal secrets.
   */
  public static ApiServer startPublic(
      ActorSystem<?> system, ListenAddress.Tcp address, Router routes) throws IOException {
    EngineUpstream notFound = new NotFoundHandler();
    ApiServer server =
        new ApiServer(
            RequestFilter.NONE, new ApiService(system, routes, notFound::oldestVersion), notFound);
    server.listeners.add(Listener.openWithoutLoopbackCheck(address));
    server.listeners.forEach(listener -> listener.start(server::serve));
    return server;
  }

  /** The listen addresses, with the ports that the system chose. */
  public List<ListenAddress> addresses() {
    return listeners.stream().map(Listener::address).toList();
  }

  /** Also serves a unix socket whose file belongs to another process and is never removed. */
  public void adopt(ServerSocketChannel channel, Path path, Closeable onClose) {
    Listener listener = new Listener(channel, new ListenAddress.Unix(path), onClose);
    adopted.add(listener);
    listener.start(this::serve);
  }

  /**
   * Opens a port whose clients must authenticate, and returns the bound address. {@code tls} gives
   * each connection's context, or empty to refuse it; null means no TLS, on loopback only.
   */
  public ListenAddress addAuthenticatedPort(
      ListenAddress.Tcp address, @Nullable Supplier<Optional<SSLContext>> tls) throws IOException {
    Listener listener =
        tls == null ? Listener.open(address) : Listener.openWithoutLoopbackCheck(address);
    listeners.add(listener);
    listener.start(
        accepted ->
            serveWithQuota(
                accepted,
                false,
                quota -> {
                  try {
                    serveAuthenticated(
                        accepted,
                        quota,
                        tls == null
                            ? null
                            : tls.get()
                                .orElseThrow(
                                    () ->
                                        new IOException(
                                            "this node has no certificate for its API")));
                  } catch (IOException failed) {
                    LOG.debug("no TLS with {}: {}", accepted.principal(), failed.getMessage());
                  }
                }));
    return listener.address();
  }

  private void serveAuthenticated(
      Listener.Accepted accepted, ClientQuotas.Connection quota, @Nullable SSLContext context)
      throws IOException {
    AtomicReference<BooleanSupplier> authenticated = new AtomicReference<>(() -> false);
    CompletableFuture.delayedExecutor(AUTH_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .execute(
            () -> {
              if (!authenticated.get().getAsBoolean()) {
                accepted.duplex().close();
              }
            });
    TlsDuplex tls = context == null ? null : new TlsDuplex(accepted.duplex(), context);
    ApiPeer peer = new ApiPeer(accepted.principal(), false, tls == null ? null : tls.handshake());
    ClientConnection connection =
        new ClientConnection(
            tls == null ? accepted.duplex() : tls, peer, filter, service, engine, quota);
    authenticated.set(connection::isAuthenticated);
    run(accepted, connection);
  }

  private void serve(Listener.Accepted accepted) {
    // true: a local socket, which needs no authentication
    serve(accepted, new ApiPeer(accepted.principal(), true, null));
  }

  void serve(Listener.Accepted accepted, ApiPeer peer) {
    serveWithQuota(
        accepted,
        true,
        quota ->
            run(
                accepted,
                new ClientConnection(accepted.duplex(), peer, filter, service, engine, quota)));
  }

  /** Serves a connection. One over its quota is closed after a refusal, or at once if far over. */
  private void serveWithQuota(
      Listener.Accepted accepted, boolean local, Consumer<ClientQuotas.Connection> serve) {
    try (ClientQuotas.Connection quota = quotas.connect(accepted.principal(), local)) {
      Exceeded excess = quota.exceededLimit().orElse(null);
      if (excess != null) {
        if (excess.value() > excess.max() + ClientQuotas.MAX_REFUSED_CONNECTIONS) {
          return;
        }
        CompletableFuture.delayedExecutor(REFUSAL_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .execute(accepted.duplex()::close);
      }
      serve.accept(quota);
    }
  }

  private void run(Listener.Accepted accepted, ClientConnection connection) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    clients.put(accepted.duplex(), ended);
    try {
      connection.run();
    } finally {
      clients.remove(accepted.duplex());
      ended.complete(null);
    }
  }

  /**
   * Stops listening and accepting requests, waits for responses in progress, and ends all streams.
   * Connections that are still open after two seconds are cut.
   */
  @Override
  public void close() {
    listeners.forEach(Listener::close);
    adopted.forEach(Listener::stop);
    clients.keySet().forEach(SocketDuplex::shutdownInput);
    try {
      CompletableFuture.allOf(clients.values().toArray(CompletableFuture[]::new))
          .get(SHUTDOWN_GRACE_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException stillBusy) {
      LOG.info("closing {} connections that are still in use", clients.size());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    clients.keySet().forEach(SocketDuplex::close);
  }

  /** Sets the group of the unix sockets. If no such group exists, they keep the docker group. */
  public void setSocketGroup(String group) throws IOException {
    for (ListenAddress address : addresses()) {
      if (address instanceof ListenAddress.Unix unix) {
        SocketFile.setGroupIfExists(unix.path(), group);
      }
    }
  }
}
