package io.skep.daemon.peers;

import io.skep.access.Access;
import io.skep.api.gate.Gate;
import io.skep.api.gate.InternalRequest;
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
 * leader.
 */
public final class EngineTunnels {
  private static final Logger LOG = LoggerFactory.getLogger(EngineTunnels.class);
  private static final String PATH = "/control/v1/engine/";

  /** The route for nodes and managers of earlier releases. */
  private static final String WEB_SOCKET = "/control/v1/tunnel/";

  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /** The route at which the leader accepts tunnel requests from other managers. */
  public static final String ASK = InternalRequest.PREFIX + "tunnel";

  /** A request that {@code node} connect to the address {@code manager} for tunnel {@code id}. */
  private record Wanted(NodeId node, String id, String manager) {}

  private final Map<Wanted, CompletableFuture<Duplex>> waiting = new ConcurrentHashMap<>();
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
        .with("GET", WEB_SOCKET + "{id}", Access.MEMBER, this::acceptWebSocket);
  }

  /** Connects to a node's engine; throws a 503 error if the node does not call back. */
  public Duplex open(Gate gate, NodeId node) {
    Wanted wanted = new Wanted(node, gate.manager().ids().next(), context.state().advertised());
    CompletableFuture<Duplex> called = new CompletableFuture<>();
    waiting.put(wanted, called);
    try {
      ApiException.await(
          InternalRequest.send(gate, Principal.system("tunnel"), ASK, wanted, this::ask));
      return called.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    } catch (CompletionException late) {
      throw new ApiException(
          503,
          "node %s did not connect to %s: run 'skep doctor' there"
              .formatted(node, wanted.manager()));
    } finally {
      waiting.remove(wanted);
      called.cancel(false);
    }
  }

  /** On the leader: passes a tunnel request on to its node. */
  public CompletionStage<ApiResponse> ask(ApiRequest request) {
    Wanted wanted = InternalRequest.read(request, Wanted.class);
    Frame.Tunnel frame = new Frame.Tunnel(wanted.id(), wanted.manager());
    if (wanted.node().equals(context.state().nodeId())) {
      call(context, frame);
      return CompletableFuture.completedFuture(ApiResponse.empty(204));
    }
    return AskPattern.ask(
            sessions,
            (ActorRef<Boolean> replyTo) -> new SessionServer.Tell(wanted.node(), frame, replyTo),
            PATIENCE,
            actors.scheduler())
        .thenApply(
            told ->
                told
                    ? ApiResponse.empty(204)
                    : ApiResponse.error(503, "node " + wanted.node() + " is not available"));
  }

  /** On the node: connects to the manager and serves the engine to it. Does not block. */
  public static void call(NodeContext node, Frame.Tunnel wanted) {
    Thread.ofVirtual()
        .name("tunnel")
        .start(
            () -> {
              KeyedSocket keyed;
              try {
                keyed =
                    node.client()
                        .takeOver(ControlClient.address(wanted.manager()), PATH + wanted.id());
              } catch (IOException | ControlException e) {
                LOG.debug(
                    "manager {} may know only WebSockets: {}", wanted.manager(), e.toString());
                callByWebSocket(node, wanted);
                return;
              }
              serve(node, keyed);
            });
  }

  private static void serve(NodeContext node, KeyedSocket keyed) {
    try (Socket _ = keyed.socket()) {
      EncryptedDuplex tunnel = new EncryptedDuplex(keyed, false);
      Thread.ofVirtual()
          .name("tunnel")
          .start(
              () -> {
                try (tunnel) {
                  node.api().serveEngine(tunnel);
                }
              });
      tunnel.hold();
    } catch (IOException e) {
      LOG.debug("the manager has not begun its tunnel", e);
    }
  }

  private static void callByWebSocket(NodeContext node, Frame.Tunnel wanted) {
    CompletableFuture<Duplex> opened = new CompletableFuture<>();
    node.client()
        .webSocket(
            ControlClient.address(wanted.manager()),
            WEB_SOCKET + wanted.id(),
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
                    wanted.manager(),
                    failure == null ? upgrade.invalidationReason() : failure.getMessage());
              }
            });
  }

  private CompletionStage<HttpResponse> accept(ControlRequest request) {
    CompletableFuture<Duplex> called = asked(request);
    return CompletableFuture.completedFuture(
        request.handOver(
            keyed -> {
              try {
                EncryptedDuplex tunnel = new EncryptedDuplex(keyed, true);
                if (!called.complete(tunnel)) {
                  tunnel.close();
                }
                tunnel.hold();
              } catch (IOException e) {
                called.completeExceptionally(e);
              }
            }));
  }

  private CompletableFuture<Duplex> asked(ControlRequest request) {
    CompletableFuture<Duplex> called =
        waiting.remove(
            new Wanted(
                request.identity().node(), request.parameter("id"), context.state().advertised()));
    if (called == null) {
      throw new ControlException(404, "no such tunnel was asked of this node");
    }
    return called;
  }

  private CompletionStage<HttpResponse> acceptWebSocket(ControlRequest request) {
    CompletableFuture<Duplex> called = asked(request);
    return CompletableFuture.completedFuture(
        request.upgrade(
            WebSocketDuplex.flow(
                true,
                tunnel -> {
                  if (!called.complete(tunnel)) {
                    tunnel.close();
                  }
                })));
  }
}
