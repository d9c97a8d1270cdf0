package io.skep.api.http;

import io.skep.access.Access;
import io.skep.api.http.message.SocketDuplex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server on its unix sockets and TCP ports.
 *
 * <p>Each connection has its own virtual thread. Requests that match a route are handled here, all
 * others are passed to the engine.
 */
public final class ApiServer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);

  private static final int GRACE_SECONDS = 2;

  private final Access access;
  private final ApiService service;
  private final PassThrough engine;
  private final List<Listener> listeners = new ArrayList<>();
  private final ConcurrentMap<SocketDuplex, CompletableFuture<Void>> clients =
      new ConcurrentHashMap<>();

  private ApiServer(Access access, ApiService service, PassThrough engine) {
    this.access = access;
    this.service = service;
    this.engine = engine;
  }

  /**
   * Starts the server.
   *
   * @param addresses at least one; a stale unix socket is replaced
   * @throws IOException if an address cannot be bound; none stays open then
   */
  public static ApiServer start(
      ActorSystem<?> system, List<ListenAddress> addresses, Router router, PassThrough engine)
      throws IOException {
    ApiServer server =
        new ApiServer(Access.CLIENT, new ApiService(system, router, engine::oldestVersion), engine);
    try {
      for (ListenAddress address : addresses) {
        server.listeners.add(Listener.open(address));
      }
    } catch (IOException taken) {
      server.close();
      throw taken;
    }
    server.listeners.forEach(listener -> listener.start(server::serve));
    return server;
  }

  /**
   * Serves routes without authentication and without an engine behind them.
   *
   * @param routes must be read-only and must not reveal secrets
   * @throws IOException if the address cannot be bound
   */
  public static ApiServer publish(ActorSystem<?> system, ListenAddress.Tcp address, Router routes)
      throws IOException {
    PassThrough others = new NotFoundHandler();
    ApiServer server =
        new ApiServer(Access.ANYONE, new ApiService(system, routes, others::oldestVersion), others);
    server.listeners.add(Listener.openToAll(address));
    server.listeners.forEach(listener -> listener.start(server::serve));
    return server;
  }

  /** The addresses it listens on, with the ports that the system chose. */
  public List<ListenAddress> addresses() {
    return listeners.stream().map(Listener::address).toList();
  }

  private void serve(Listener.Accepted accepted) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    clients.put(accepted.duplex(), ended);
    try {
      new ClientConnection(accepted.duplex(), accepted.principal(), access, service, engine).run();
    } finally {
      clients.remove(accepted.duplex());
      ended.complete(null);
    }
  }

  /**
   * Stops listening, waits for responses in progress, and ends all streams.
   *
   * <p>Connections accept no further requests. Those that are still open after two seconds are cut.
   */
  @Override
  public void close() {
    listeners.forEach(Listener::close);
    clients.keySet().forEach(SocketDuplex::shutdownInput);
    try {
      CompletableFuture.allOf(clients.values().toArray(CompletableFuture[]::new))
          .get(GRACE_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException stillBusy) {
      LOG.info("closing {} connections that are still in use", clients.size());
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
    clients.keySet().forEach(SocketDuplex::close);
  }

  /**
   * Gives the unix sockets to a group, if there is one of this name; else they stay docker's.
   *
   * @throws IOException if this process may not do that
   */
  public void giveSocketsTo(String group) throws IOException {
    for (ListenAddress address : addresses()) {
      if (address instanceof ListenAddress.Unix unix) {
        SocketFile.giveTo(unix.path(), group);
      }
    }
  }
}
