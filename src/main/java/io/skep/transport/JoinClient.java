package io.skep.transport;

import io.skep.ca.CertificateRequest;
import io.skep.ca.IdentityProof;
import io.skep.ca.JoinToken;
import io.skep.ca.JoinTrust;
import io.skep.ca.NodeCertificate;
import io.skep.model.Failures;
import io.skep.model.spec.node.NodeDescription;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins this machine to a swarm. It first fetches the root certificate from any of the given
 * addresses and checks it against the digest in the join token. Only then does it send the token,
 * and only to a manager whose certificate is signed by that root.
 *
 * <p>If a manager is unreachable or has no leader, the next one is tried, until {@link
 * Attempt#cancel}. All other errors end the attempt with a {@link ControlException}, with Docker's
 * message if Docker has one.
 */
public final class JoinClient {
  private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);
  private static final String WRONG_TOKEN = "invalid join token";

  private final ClassicActorSystemProvider system;
  private final ControlSettings settings;
  private final SecureRandom random = new SecureRandom();

  public JoinClient(ClassicActorSystemProvider system, ControlSettings settings) {
    this.system = system;
    this.settings = settings;
  }

  /** What this machine sends to join. {@code control} is the host:port that serves other nodes. */
  public record JoinData(
      String token,
      @Nullable String availability,
      @Nullable String address,
      @Nullable String control,
      @Nullable NodeDescription description) {}

  public static final class Attempt<T> {
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private volatile @Nullable String lastFailure;

    public Optional<String> lastFailure() {
      return Optional.ofNullable(lastFailure);
    }

    /** Completes when the machine has joined or was refused. */
    public CompletionStage<T> result() {
      return result.minimalCompletionStage();
    }

    public void cancel() {
      cancelled.set(true);
      result.completeExceptionally(new ControlException(503, "the attempt to join was cancelled"));
    }
  }

  /** Starts to join. {@code remotes} are managers' addresses; the default port is 2377. */
  public Attempt<JoinedNode> start(JoinData applicant, List<String> remotes) {
    return start(
        applicant.token(),
        remotes,
        (token, manager, root) -> requestCertificate(applicant, token, manager, root));
  }

  /** Starts to request a new certificate, to replace one that is no longer valid. */
  public Attempt<NodeCertificate> rejoin(
      String token, NodeCertificate current, List<String> remotes) {
    return start(
        token,
        remotes,
        (parsed, manager, root) -> requestCertificate(current, parsed, manager, root));
  }

  /** A request to a manager, sent once its {@code root} certificate has matched the token. */
  private interface Request<T> {
    CompletionStage<T> send(JoinToken token, InetSocketAddress manager, String root);
  }

  private <T> Attempt<T> start(String tokenText, List<String> remotes, Request<T> request) {
    Attempt<T> attempt = new Attempt<>();
    if (tokenText.isBlank()) {
      attempt.result.completeExceptionally(JoinService.invalidToken());
      return attempt;
    }
    Optional<JoinToken> token = JoinToken.parse(tokenText);
    if (token.isEmpty()) {
      attempt.result.completeExceptionally(new ControlException(500, WRONG_TOKEN));
      return attempt;
    }
    try {
      List<InetSocketAddress> managers = remotes.stream().map(ControlClient::address).toList();
      if (managers.isEmpty()) {
        throw new ControlException(400, "at least 1 RemoteAddr is required to join");
      }
      tryNextManager(attempt, request, token.get(), managers, 0);
    } catch (IllegalArgumentException e) {
      attempt.result.completeExceptionally(
          new ControlException(400, String.valueOf(e.getMessage())));
    } catch (ControlException e) {
      attempt.result.completeExceptionally(e);
    }
    return attempt;
  }

  private <T> void tryNextManager(
      Attempt<T> attempt,
      Request<T> request,
      JoinToken token,
      List<InetSocketAddress> managers,
      int tries) {
    InetSocketAddress manager = managers.get(tries % managers.size());
    tryManager(request, token, manager)
        .whenComplete(
            (response, failure) -> {
              if (failure == null) {
                attempt.result.complete(response);
                return;
              }
              Throwable cause = Failures.unwrap(failure);
              if (!JoinFailures.isRetryable(cause)) {
                attempt.result.completeExceptionally(JoinFailures.toControlException(cause));
              } else if (!attempt.cancelled.get()) {
                attempt.lastFailure =
                    "%s port %d failed: %s"
                        .formatted(
                            manager.getHostString(),
                            manager.getPort(),
                            JoinFailures.describe(cause));
                LOG.info("join: {}; will retry", attempt.lastFailure);
                afterBackoff(
                    tries, () -> tryNextManager(attempt, request, token, managers, tries + 1));
              }
            });
  }

  private void afterBackoff(int tries, Runnable next) {
    long wait = INITIAL_BACKOFF.toMillis() << Math.min(tries, 10);
    Patterns.after(
            Duration.ofMillis(Math.min(wait, MAX_BACKOFF.toMillis())),
            system.classicSystem().scheduler(),
            system.classicSystem().dispatcher(),
            () -> CompletableFuture.completedStage(Boolean.TRUE))
        .thenAccept(waited -> next.run());
  }

  private <T> CompletionStage<T> tryManager(
      Request<T> request, JoinToken token, InetSocketAddress manager) {
    return client(JoinTrust.unverified())
        .exchange(manager, HttpRequest.GET(JoinRoutes.CA_PATH))
        .thenApply(ByteString::utf8String)
        .thenCompose(
            root -> {
              if (!token.matchesRoot(root)) {
                throw new ControlException(
                    500,
                    "remote CA does not match fingerprint. Expected: " + token.expectedDigest());
              }
              return request.send(token, manager, root);
            });
  }

  private CompletionStage<JoinedNode> requestCertificate(
      JoinData applicant, JoinToken token, InetSocketAddress manager, String root) {
    CertificateRequest request = CertificateRequest.create(random);
    NodeJoinRequest body =
        new NodeJoinRequest(
            token.text(),
            request.request(),
            applicant.availability(),
            applicant.address(),
            applicant.control(),
            applicant.description());
    return client(JoinTrust.managersSignedBy(root))
        .post(manager, JoinRoutes.JOIN_PATH, body, NodeJoinResponse.class)
        .thenApply(response -> toJoinedNode(response, request, root));
  }

  private CompletionStage<NodeCertificate> requestCertificate(
      NodeCertificate current, JoinToken token, InetSocketAddress manager, String root) {
    CertificateRequest next = CertificateRequest.create(random);
    RejoinRequest body =
        new RejoinRequest(token.text(), next.request(), IdentityProof.of(current, next.request()));
    return client(JoinTrust.managersSignedBy(root))
        .post(manager, JoinRoutes.REJOIN_PATH, body, RenewalResponse.class)
        .thenApply(
            response -> {
              JoinTrust.requireValid(response.chain(), root);
              return new NodeCertificate(next.key(), response.chain(), response.trust());
            });
  }

  /** Validates the new certificate against the root that matched the token, not the response's. */
  private static JoinedNode toJoinedNode(
      NodeJoinResponse response, CertificateRequest request, String root) {
    NodeCertificate nodeCertificate =
        new NodeCertificate(request.key(), response.chain(), response.trust());
    JoinTrust.requireValid(response.chain(), root);
    return new JoinedNode(response, nodeCertificate);
  }

  private ControlClient client(SSLContext tls) {
    return ControlClient.forJoining(system, tls, settings);
  }

  /** The message that the API returns with status 503 when a join takes too long. */
  public static String timeoutMessage() {
    return "Timeout was reached before node joined. The attempt to join the swarm will continue in"
        + " the background. Use the \"docker info\" command to see the current swarm status of your"
        + " node.";
  }
}
