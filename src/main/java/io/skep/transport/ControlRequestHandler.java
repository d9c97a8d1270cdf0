package io.skep.transport;

import io.skep.access.Authorization;
import io.skep.access.Caller;
import io.skep.access.Caller.Role;
import io.skep.ca.Identity;
import io.skep.model.Failures;
import io.skep.model.Principal;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles a request to the node-to-node port: authenticates it, checks access, and routes it. */
final class ControlRequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ControlRequestHandler.class);

  private final Predicate<Identity> allowedPeers;
  private final ControlRoutes routes;
  private final ControlSettings settings;
  private final Materializer materializer;

  ControlRequestHandler(
      Predicate<Identity> allowedPeers,
      ControlRoutes routes,
      ControlSettings settings,
      Materializer materializer) {
    this.allowedPeers = allowedPeers;
    this.routes = routes;
    this.settings = settings;
    this.materializer = materializer;
  }

  /** Handles a request. The stage never fails: failures become error responses. */
  CompletionStage<HttpResponse> handle(HttpRequest http, PeerConnection connection) {
    try {
      Optional<Identity> certified = certifiedIdentity(connection);
      certified.ifPresent(identity -> connection.register(identity.node()));
      Optional<Identity> peer = certified.flatMap(this::withCurrentRole);
      ControlRoutes.Match route =
          routes
              .find(http.method().value(), http.getUri().getPathString())
              .orElseThrow(() -> new ControlException(404, "page not found"));
      Caller caller = caller(connection, certified, peer);
      Authorization.check(caller, route.access())
          .ifPresent(
              denial -> {
                throw new ControlException(denial);
              });
      return route
          .handler()
          .handle(
              new ControlRequest(
                  http, peer, route.parameters(), connection, settings, materializer))
          .exceptionally(failure -> errorResponse(http, failure));
    } catch (ControlException refused) {
      http.discardEntityBytes(materializer);
      return CompletableFuture.completedFuture(
          ControlJson.error(refused.status(), String.valueOf(refused.getMessage())));
    } catch (RuntimeException e) {
      http.discardEntityBytes(materializer);
      return CompletableFuture.completedFuture(errorResponse(http, e));
    }
  }

  /** Returns the identity, demoted if the node is now a worker; empty if it is not allowed. */
  private Optional<Identity> withCurrentRole(Identity certified) {
    return Stream.of(certified, certified.asWorker()).filter(allowedPeers).findFirst();
  }

  private static Caller caller(
      PeerConnection connection, Optional<Identity> certified, Optional<Identity> peer) {
    if (certified.isEmpty()) {
      return new Caller(Principal.tcp(connection.remoteAddress()), Role.UNAUTHENTICATED);
    }
    Role role =
        peer.map(identity -> identity.isManager() ? Role.MANAGER : Role.WORKER)
            .orElse(Role.UNKNOWN_NODE);
    return new Caller(Principal.node(certified.get().node()), role);
  }

  /** Reads the TLS identity; fails if its certificate has expired since the handshake. */
  private static Optional<Identity> certifiedIdentity(PeerConnection connection) {
    try {
      return connection.socket().peer();
    } catch (CertificateException e) {
      throw new ControlException(401, "x509: certificate has expired or is not yet valid");
    }
  }

  private static HttpResponse errorResponse(HttpRequest http, Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    if (cause instanceof ControlException refused) {
      return ControlJson.error(refused.status(), String.valueOf(refused.getMessage()));
    }
    LOG.error("control: {} {} failed", http.method().value(), http.getUri().path(), cause);
    return ControlJson.error(500, String.valueOf(cause.getMessage()));
  }
}
