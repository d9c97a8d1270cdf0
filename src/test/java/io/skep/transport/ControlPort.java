package io.skep.transport;

import static io.skep.testbed.Wait.await;

import io.skep.access.Access;
import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.Http;

/** A control port on loopback, with helpers for tests. */
final class ControlPort implements AutoCloseable {
  /** No idle timeout ends a connection whose end a test waits for. */
  static final ControlSettings SETTINGS =
      new ControlSettings(
          Duration.ofSeconds(20), Duration.ofSeconds(15), Duration.ofHours(1), 1 << 20, 256);

  private final ActorSystem system;
  private final ControlServer server;

  ControlPort(Credentials credentials, Predicate<Identity> allowed, ControlRoutes routes) {
    this(ActorSystem.create("control-test"), credentials, allowed, routes);
  }

  /** Creates a port with the routes for joining and renewal, and those of {@link #whoAmI}. */
  ControlPort(Credentials credentials, Predicate<Identity> allowed, JoinService joinService) {
    this(ActorSystem.create("control-test"), credentials, allowed, joinService);
  }

  private ControlPort(
      ActorSystem system,
      Credentials credentials,
      Predicate<Identity> allowed,
      JoinService joinService) {
    this(
        system,
        credentials,
        allowed,
        JoinRoutes.of(joinService, ControlClient.of(system, credentials, peer -> true, SETTINGS))
            .and(whoAmI()));
  }

  private ControlPort(
      ActorSystem system,
      Credentials credentials,
      Predicate<Identity> allowed,
      ControlRoutes routes) {
    this.system = system;
    this.server =
        await(
            ControlServer.start(
                system,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                credentials,
                allowed,
                routes,
                SETTINGS));
  }

  /** Returns a route that responds with the identity of the client. */
  static ControlRoutes whoAmI() {
    ControlHandler echo =
        request ->
            CompletableFuture.completedFuture(
                ControlJson.ok(
                    request.peer().map(peer -> peer.node() + " " + peer.role()).orElse("nobody")));
    return ControlRoutes.none()
        .with("GET", "/anyone", Access.ANYONE, echo)
        .with("GET", "/member", Access.MEMBER, echo)
        .with("GET", "/manager", Access.MANAGER, echo);
  }

  ActorSystem system() {
    return system;
  }

  ControlServer server() {
    return server;
  }

  InetSocketAddress address() {
    return server.localAddress();
  }

  ControlClient client(Credentials credentials) {
    return ControlClient.of(system, credentials, peer -> true, SETTINGS);
  }

  @Override
  public void close() {
    await(server.stop());
    await(Http.get(system).shutdownAllConnectionPools());
    system.terminate();
  }
}
