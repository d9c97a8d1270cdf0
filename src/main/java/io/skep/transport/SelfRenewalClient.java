package io.skep.transport;

import io.skep.ca.Credentials;
import io.skep.ca.Pem;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;

/**
 * Renews a manager's certificate through the leader, or signs it locally if the leader cannot. This
 * is needed because no control port accepts an invalid certificate, and managers with such
 * certificates cannot elect a leader.
 *
 * <p>This grants no extra rights, because a manager holds the root's key anyway, and the other
 * managers take a node's role from their own state, not from its certificate alone.
 */
public final class SelfRenewalClient implements RenewalClient {
  private final RenewalClient leader;
  private final CompletionStage<Issuer> issuer;
  private final Credentials credentials;
  private final InstantSource clock;

  /** Signs a certificate locally, based on this manager's own state of the swarm. */
  public interface Issuer {
    CompletionStage<RenewalResponse> issue(RenewalRequest request);
  }

  /** The {@code issuer} stage completes when the manager has opened its journal. */
  public SelfRenewalClient(
      RenewalClient leader,
      CompletionStage<Issuer> issuer,
      Credentials credentials,
      InstantSource clock) {
    this.leader = leader;
    this.issuer = issuer;
    this.credentials = credentials;
    this.clock = clock;
  }

  @Override
  public CompletionStage<RenewalResponse> renew(RenewalRequest request) {
    Instant now = clock.instant();
    if (!credentials.isValidAt(now)) {
      return issue(request);
    }
    boolean expiresSoon =
        now.isAfter(RenewalPlan.warningTime(credentials.notBefore(), credentials.notAfter()));
    return expiresSoon
        ? leader.renew(request).exceptionallyCompose(_ -> issue(request))
        : leader.renew(request);
  }

  private CompletionStage<RenewalResponse> issue(RenewalRequest request) {
    return issuer.thenCompose(local -> local.issue(request)).thenApply(this::requireValid);
  }

  /** Rejects a new certificate that is invalid too, as with an expired root or a wrong clock. */
  private RenewalResponse requireValid(RenewalResponse issued) {
    X509Certificate leaf = Pem.firstCertificate(issued.chain());
    Instant begins = leaf.getNotBefore().toInstant();
    Instant ends = leaf.getNotAfter().toInstant();
    Instant now = clock.instant();
    if (now.isBefore(begins) || !now.isBefore(ends)) {
      throw new ControlException(
          503,
          "the new certificate is valid from %s to %s (expected: at %s)"
              .formatted(begins, ends, now));
    }
    return issued;
  }

  @Override
  public CompletionStage<CertificatePolicy> policy(long knownIndex) {
    return leader.policy(knownIndex);
  }

  @Override
  public boolean canSelfIssue() {
    return true;
  }
}
