package io.skep.daemon.peers;

import io.skep.access.Access;
import io.skep.api.gate.InternalRequest;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.message.Duplex;
import io.skep.dispatcher.SessionServer;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.protocol.Frame;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import io.skep.transport.ControlRequest;
import io.skep.transport.ControlRoutes;
import io.skep.transport.KeyedSocket;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens tunnels from this manager to the Docker Engines of other nodes. Workers have no port for
 * that and may be behind NAT, so the leader notifies the node over its session, and the node
 * connects to this manager. The leader carries none of the data, so a tunnel survives a change of
 * leader. After a TLS handshake, both ends use the raw socket with a key from that handshake. The
 * boolean argument of the duplex streams is true at the manager's end, which owns the connection.
 */
public final class EngineTunnels {
  private static final Logger LOG = LoggerFactory.getLogger(EngineTunnels.class);
  private static final String PATH = "/control/v1/engine/";

  /** The route for nodes and managers of earlier releases. */
  private static final String WEB_SOCKET_PATH = "/control/v1/tunnel/";

  private static final Duration CALLBACK_TIMEOUT = Duration.ofSeconds(10);

  /** The route at which the leader accepts tunnel requests from other managers. */
  public static final String REQUEST_PATH = InternalRequest.PATH_PREFIX + "tunnel";

  /** A request that {@code node} connect to the address {@code manager} for tunnel {@code id}. */
  private record Wanted(NodeId node, String id, String manager) {}

  private final Map<Wanted, CompletableFuture<Duplex>> pending = new ConcurrentHashMap<>();
  private final NodeContext context;
  private final ActorSystem<?> actors;
  private final ActorRef<SessionServer.Message> sessions;

  public EngineTunnels(
      NodeContext context, ActorSystem<?> actors, ActorRef<SessionServer.Message> sessions) {
    this.context = context;
    this.actors = actors;
    this.sessions = sessions;
  }

  public ControlRoutes routes() {
    return ControlRoutes.none()
        .with("GET", PATH + "{id}", Access.MEMBER, this::accept)
        .with("GET", WEB_SOCKET_PATH + "{id}", Access.MEMBER, this::acceptWebSocket);
  }

  /** Connects to a node's engine; throws a 503 error if the node does not call back. */
  public Duplex open(ManagerGate gate, NodeId node) {
    Wanted tunnelRequest =
        new Wanted(node, gate.activeSwarm().ids().next(), context.state().controlAddress());
    CompletableFuture<Duplex> connection = new CompletableFuture<>();
    pending.put(tunnelRequest, connection);
    try {
      ApiException.await(
          InternalRequest.send(
              gate, Principal.system("tunnel"), REQUEST_PATH, tunnelRequest, this::notifyNode));
      return connection.orTimeout(CALLBACK_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    } catch (CompletionException timeout) {
      throw new ApiException(
          503,
          "node %s did not connect to %s: run 'skep doctor' there"
              .formatted(node, tunnelRequest.manager()));
    } finally {
      pending.remove(tunnelRequest);
      connection.cancel(false);
    }
  }

  /** On the leader: passes a tunnel request on to its node. */
  public CompletionStage<ApiResponse> notifyNode(ApiRequest request) {
    Wanted tunnelRequest = InternalRequest.parseBody(request, Wanted.class);
    Frame.Tunnel frame = new Frame.Tunnel(tunnelRequest.id(), tunnelRequest.manager());
    if (tunnelRequest.node().equals(context.state().nodeId())) {
      connectToManager(context, frame);
      return CompletableFuture.completedFuture(ApiResponse.empty(204));
    }
    return AskPattern.ask(
            sessions,
            (ActorRef<Boolean> replyTo) ->
                new SessionServer.SendFrame(tunnelRequest.node(), frame, replyTo),
            CALLBACK_TIMEOUT,
            actors.scheduler())
        .thenApply(
            delivered ->
                delivered
                    ? ApiResponse.empty(204)
                    : ApiResponse.error(503, "node " + tunnelRequest.node() + " is not available"));
  }

  /** On the node: connects to the manager and serves the engine to it. Does not block. */
  public static void connectToManager(NodeContext node, Frame.Tunnel tunnelRequest) {
    Thread.ofVirtual()
        .name("tunnel")
        .start(
            () -> {
              KeyedSocket socketAndKey;
              try {
                socketAndKey =
                    node.client()
                        .openRawSocket(
                            ControlClient.address(tunnelRequest.manager()),
                            PATH + tunnelRequest.id());
              } catch (IOException | ControlException e) {
                LOG.debug(
                    "manager {} may know only WebSockets: {}",
                    tunnelRequest.manager(),
                    e.toString());
                callBackByWebSocket(node, tunnelRequest);
                return;
              }
              serve(node, socketAndKey);
            });
  }

  private static void serve(NodeContext node, KeyedSocket socketAndKey) {
    try (Socket _ = socketAndKey.socket()) {
      EncryptedDuplex tunnel = new EncryptedDuplex(socketAndKey, false);
      Thread.ofVirtual()
          .name("tunnel")
          .start(
              () -> {
                try (tunnel) {
                  node.api().serveEngine(tunnel);
                }
              });
      tunnel.keepAliveUntilClosed();
    } catch (IOException e) {
      LOG.debug("the manager has not begun its tunnel", e);
    }
  }

  private static void callBackByWebSocket(NodeContext node, Frame.Tunnel tunnelRequest) {
    CompletableFuture<Duplex> opened = new CompletableFuture<>();
    node.client()
        .webSocket(
            ControlClient.address(tunnelRequest.manager()),
            WEB_SOCKET_PATH + tunnelRequest.id(),
            WebSocketDuplex.flow(false, opened::complete))
        .first()
        .whenComplete(
            (upgrade, failure) -> {
              if (failure == null && upgrade.isValid()) {
                Thread.ofVirtual()
                    .name("tunnel")
                    .start(() -> node.api().serveEngine(opened.join()));
              } else {
                LOG.warn(
                    "no tunnel to manager {}: {}",
                    tunnelRequest.manager(),
                    failure == null ? upgrade.invalidationReason() : failure.getMessage());
              }
            });
  }

  private CompletionStage<HttpResponse> accept(ControlRequest request) {
    CompletableFuture<Duplex> connection = takePending(request);
    return CompletableFuture.completedFuture(
        request.switchToRawSocket(
            socketAndKey -> {
              try {
                EncryptedDuplex tunnel = new EncryptedDuplex(socketAndKey, true);
                if (!connection.complete(tunnel)) {
                  tunnel.close();
                }
                tunnel.keepAliveUntilClosed();
              } catch (IOException e) {
                connection.completeExceptionally(e);
              }
            }));
  }

  private CompletableFuture<Duplex> takePending(ControlRequest request) {
    CompletableFuture<Duplex> connection =
        pending.remove(
            new Wanted(
                request.identity().node(),
                request.pathParameter("id"),
                context.state().controlAddress()));
    if (connection == null) {
      throw new ControlException(404, "no such tunnel was asked of this node");
    }
    return connection;
  }

  private CompletionStage<HttpResponse> acceptWebSocket(ControlRequest request) {
    CompletableFuture<Duplex> connection = takePending(request);
    return CompletableFuture.completedFuture(
        request.upgrade(
            WebSocketDuplex.flow(
                true,
                tunnel -> {
                  if (!connection.complete(tunnel)) {
                    tunnel.close();
                  }
                })));
  }
}
