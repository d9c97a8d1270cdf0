package io.skep.daemon.warmup.jit;

import io.skep.access.Access;
import io.skep.api.control.AuditRecordsRoute;
import io.skep.ca.CertificateAuthority;
import io.skep.ca.CertificateRequest;
import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import io.skep.ca.JoinToken;
import io.skep.ca.NodeCertificate;
import io.skep.ca.RootCa;
import io.skep.model.ClusterId;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.NodeKeys;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameStream;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.SessionActor;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlManagerCalls;
import io.skep.transport.ControlRoutes;
import io.skep.transport.ControlServer;
import io.skep.transport.ControlSettings;
import io.skep.transport.JoinRoutes;
import io.skep.transport.NodeJoinRequest;
import io.skep.transport.NodeJoinResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * A fake manager, against which {@link JoinWarmup} runs the code for joining a swarm to warm up the
 * JIT compiler. Accepts joins on loopback, with throw-away keys.
 */
final class WarmupManager implements AutoCloseable {
  private static final String NAME = "warmup";

  private final SecureRandom random = new SecureRandom();
  private final RootCa root = RootCa.create(Instant.now(), random);
  private final CertificateAuthority authority =
      CertificateAuthority.of(root.certificate(), root.key());
  private final ActorSystem<?> system;
  private final ControlServer server;

  WarmupManager(Path directory, ActorSystem<?> system, ControlSettings settings) {
    this.system = system;
    CertificateRequest ownRequest = CertificateRequest.create(random);
    Credentials credentials =
        Credentials.create(
            NodeKeys.createEmpty(directory).keyStore(),
            new NodeCertificate(
                ownRequest.key(),
                sign(ownRequest.request(), NodeRole.MANAGER),
                root.certificate()));
    ControlRoutes routes =
        ControlRoutes.none()
            .with(
                "GET",
                JoinRoutes.CA_PATH,
                Access.ANYONE,
                _ ->
                    CompletableFuture.completedStage(
                        HttpResponse.create().withEntity(root.certificate())))
            .with(
                "POST",
                JoinRoutes.JOIN_PATH,
                Access.ANYONE,
                request -> request.json(NodeJoinRequest.class).thenApply(this::acceptJoin))
            .with(
                "POST",
                AuditRecordsRoute.PATH,
                Access.MEMBER,
                _ ->
                    CompletableFuture.completedStage(
                        ControlJson.ok(new AuditRecordsRoute.Written(1))))
            .with(
                "GET",
                ControlManagerCalls.SESSION_PATH,
                Access.MEMBER,
                request ->
                    CompletableFuture.completedStage(
                        request.upgradeToSession(
                            new SessionActor<FrameStream.Event>(
                                this::openSession, event -> event))));
    this.server =
        ControlServer.start(
                system,
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                credentials,
                _ -> true,
                routes,
                settings)
            .toCompletableFuture()
            .join();
  }

  String address() {
    return "127.0.0.1:" + server.localAddress().getPort();
  }

  String token() {
    return JoinToken.create(root.certificate(), random);
  }

  private String sign(String request, NodeRole role) {
    Identity node = new Identity(new ClusterId(NAME), new NodeId(NAME), role);
    return authority.sign(request, node, Duration.ofDays(1), Instant.now());
  }

  private HttpResponse acceptJoin(NodeJoinRequest join) {
    String chain = sign(join.request(), NodeRole.WORKER);
    return ControlJson.ok(
        new NodeJoinResponse(
            NAME, NAME, NodeRole.WORKER.toString(), chain, root.certificate(), List.of(address())));
  }

  private CompletionStage<ActorRef<FrameStream.Event>> openSession(FrameStream.Sender out) {
    out.send(new Frame.Managers(1, address(), null, List.of(address())));
    out.send(new Frame.Role(NodeRole.WORKER.toString()));
    return CompletableFuture.completedStage(
        system.systemActorOf(
            Behaviors.receiveMessage(event -> handleEvent(event, out)),
            NAME + UUID.randomUUID(),
            Props.empty()));
  }

  private static Behavior<FrameStream.Event> handleEvent(
      FrameStream.Event event, FrameStream.Sender out) {
    switch (event) {
      case FrameStream.Event.Opened(Runnable done) -> done.run();
      case FrameStream.Event.Received(Frame frame, Runnable done) -> {
        if (frame instanceof Frame.Register) {
          // A complete but empty set of tasks, then of networks, as in a new swarm.
          out.send(new Frame.Assign(1, 1, true, false, List.of(), List.of(), null));
          out.send(
              new Frame.Networks(
                  new NetworkUpdate(
                      1, true, false, 0, List.of(), List.of(), List.of(), List.of(), List.of())));
        }
        done.run();
      }
      case FrameStream.Event.Closed _ -> {
        out.end();
        return Behaviors.stopped();
      }
    }
    return Behaviors.same();
  }

  @Override
  public void close() {
    server.stop().toCompletableFuture().join();
  }
}
