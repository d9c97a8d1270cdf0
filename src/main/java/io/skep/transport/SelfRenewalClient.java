package io.skep.transport;

import io.skep.ca.Credentials;
import io.skep.ca.Pem;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletionStage;

/**
 * The renewal of a manager, which signs its own certificate when the leader cannot. No control port
 * accepts an invalid certificate, and managers with such certificates elect no leader.
 *
 * <p>This grants nothing, as a manager holds the root's key anyway. The others take a node's role
 * from their own view, so one that was removed or demoted meanwhile gains no rights by it.
 */
public final class SelfRenewalClient implements RenewalClient {
  private final RenewalClient leader;
  private final CompletionStage<Issuer> issuer;
  private final Credentials credentials;
  private final InstantSource clock;

  /** Signs with what this manager itself knows of the swarm. */
  public interface Issuer {
    /** Fails with a {@link ControlException} if it cannot. */
    CompletionStage<RenewalResponse> issue(RenewalRequest request);
  }

  /**
   * Creates a client.
   *
   * @param issuer completes when the manager has opened its journal
   */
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
  public CompletionStage<RenewalResponse> renew(RenewalRequest ask) {
    Instant now = clock.instant();
    if (!credentials.isValidAt(now)) {
      return issue(ask);
    }
    boolean endsSoon =
        now.isAfter(RenewalPlan.danger(credentials.notBefore(), credentials.notAfter()));
    return endsSoon ? leader.renew(ask).exceptionallyCompose(_ -> issue(ask)) : leader.renew(ask);
  }

  private CompletionStage<RenewalResponse> issue(RenewalRequest ask) {
    return issuer.thenCompose(own -> own.issue(ask)).thenApply(this::requireValid);
  }

  /** An expired root, or an external CA with another clock, gives nothing better than before. */
  private RenewalResponse requireValid(RenewalResponse issued) {
    X509Certificate leaf = Pem.first(issued.chain());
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
  public CompletionStage<CertificatePolicy> policy(long known) {
    return leader.policy(known);
  }

  @Override
  public boolean issuesItself() {
    return true;
  }
}
