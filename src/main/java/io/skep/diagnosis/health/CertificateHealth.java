package io.skep.diagnosis.health;

import io.skep.ca.Credentials;
import io.skep.ca.Pem;
import io.skep.ca.control.RenewalPlan;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/** What is wrong with this node's certificate, and what the operator can do about it. */
public final class CertificateHealth {
  /**
   * How early to warn about the root's expiry. An operator must rotate the root, and all nodes must
   * be online to learn about the new one.
   */
  private static final Duration ROOT_NOTICE = Duration.ofDays(90);

  private CertificateHealth() {}

  /** The problem and its remedy; empty if there is none. */
  public static Optional<String> message(ExaminedNode node, Instant now) {
    Credentials own = node.credentials();
    return message(own.notBefore(), own.notAfter(), rootEnds(own), now);
  }

  /** Whether the certificate is outside its validity by this node's clock. */
  public static boolean isUnusable(ExaminedNode node, Instant now) {
    Credentials own = node.credentials();
    return now.isBefore(own.notBefore()) || !now.isBefore(own.notAfter());
  }

  /** The latest expiry of all roots that this node trusts. */
  public static Instant rootEnds(Credentials credentials) {
    return Pem.certificates(credentials.certified().trust()).stream()
        .map(X509Certificate::getNotAfter)
        .max(Comparator.naturalOrder())
        .orElseThrow()
        .toInstant();
  }

  /**
   * Nodes renew their certificates long before they expire, so a certificate that is close to its
   * expiry means that the renewal fails.
   */
  static Optional<String> message(Instant begins, Instant ends, Instant rootEnds, Instant now) {
    if (!now.isBefore(ends)) {
      return Optional.of(
          "This node's certificate ended at "
              + ends
              + ", so no other node talks to it: run \"docker swarm leave --force\" here, and join"
              + " again. If the host's clock is wrong, set it instead.");
    }
    if (now.isBefore(begins)) {
      return Optional.of(
          "This node's certificate begins at " + begins + " only: set the host's clock.");
    }
    if (!now.isBefore(RenewalPlan.danger(begins, ends))) {
      return Optional.of(
          "This node's certificate ends at "
              + ends
              + " and was not renewed yet: check that this node reaches a manager, and see the daemon's"
              + " log for why none renews it.");
    }
    if (!now.isBefore(rootEnds.minus(ROOT_NOTICE))) {
      return Optional.of(
          "The swarm's root certificate ends at "
              + rootEnds
              + ": run \"docker swarm ca --rotate\" on a manager before that.");
    }
    return Optional.empty();
  }
}
