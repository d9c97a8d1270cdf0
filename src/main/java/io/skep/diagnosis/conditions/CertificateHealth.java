package io.skep.diagnosis.conditions;

import io.skep.ca.Credentials;
import io.skep.ca.Pem;
import io.skep.state.Versioned;
import io.skep.transport.RenewalPlan;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/** Describes problems with this node's certificate, and what the operator can do. */
public final class CertificateHealth {
  /**
   * How early to warn about the root certificate's expiry. An operator must rotate the root, and
   * all nodes must be online to learn about the new one.
   */
  private static final Duration ROOT_EXPIRY_WARNING = Duration.ofDays(90);

  /** How a node replaces a certificate that no other node accepts. */
  enum Renewal {
    WORKER_TOKEN,
    /** For a manager that has not joined the Raft group yet. */
    MANAGER_TOKEN,
    OWN_KEY, // signs its own certificate with the swarm's CA key
    EXTERNAL_CA
  }

  private CertificateHealth() {}

  public static Optional<String> message(ExaminedNode node, Instant now) {
    Credentials credentials = node.credentials();
    return message(
        credentials.notBefore(),
        credentials.notAfter(),
        rootExpiry(credentials),
        renewal(node),
        now);
  }

  /** The latest expiry of all roots that this node trusts. */
  public static Instant rootExpiry(Credentials credentials) {
    return Pem.certificates(credentials.nodeCertificate().trust()).stream()
        .map(X509Certificate::getNotAfter)
        .max(Comparator.naturalOrder())
        .orElseThrow()
        .toInstant();
  }

  private static Renewal renewal(ExaminedNode node) {
    if (!node.state().isManager()) {
      return Renewal.WORKER_TOKEN;
    }
    if (!node.state().member()) { // Has not joined the Raft group.
      return Renewal.MANAGER_TOKEN;
    }
    boolean hasNoCaKey =
        node.asManager()
            .map(manager -> manager.view().cluster())
            .map(Versioned::value)
            .filter(cluster -> cluster.caKey() == null)
            .filter(cluster -> cluster.rotation() == null || cluster.rotation().caKey() == null)
            .isPresent();
    return hasNoCaKey ? Renewal.EXTERNAL_CA : Renewal.OWN_KEY;
  }

  /** No remedy makes the node leave, because on the last manager that would end the swarm. */
  private static String remedy(Renewal renewal, boolean rootExpired) {
    return switch (renewal) {
      case WORKER_TOKEN -> rejoinAdvice("worker");
      case MANAGER_TOKEN -> rejoinAdvice("manager");
      case OWN_KEY ->
          rootExpired
              ? "the swarm's root certificate has ended too: run \"docker swarm ca --rotate\" here."
              : "this manager issues itself a new one; if this message stays, the daemon's log says why.";
      case EXTERNAL_CA ->
          "this manager keeps asking the external CA for a new one: start the CA, and let it sign without a client certificate until all managers have theirs.";
    };
  }

  private static String rejoinAdvice(String role) {
    return "run \"docker swarm join-token %s\" on a manager, and the command that it prints here. The node keeps its ID, its containers and its volumes."
        .formatted(role);
  }

  /** Also warns shortly before expiry, because a working renewal happens long before that. */
  static Optional<String> message(
      Instant notBefore, Instant notAfter, Instant rootExpiry, Renewal renewal, Instant now) {
    if (now.isBefore(notBefore) || !now.isBefore(notAfter)) {
      return Optional.of(
          "This node's certificate %s, so no other node talks to it. If the host's clock is wrong, set it. Otherwise %s"
              .formatted(
                  now.isBefore(notBefore) ? "begins only at " + notBefore : "ended at " + notAfter,
                  remedy(renewal, !now.isBefore(rootExpiry))));
    }
    if (!now.isBefore(RenewalPlan.warningTime(notBefore, notAfter))) {
      return Optional.of(
          "This node's certificate ends at "
              + notAfter
              + " and was not renewed yet: check that this node reaches a manager, and see the daemon's"
              + " log for why none renews it.");
    }
    if (!now.isBefore(rootExpiry.minus(ROOT_EXPIRY_WARNING))) {
      return Optional.of(
          "The swarm's root certificate ends at "
              + rootExpiry
              + ": run \"docker swarm ca --rotate\" on a manager before that.");
    }
    return Optional.empty();
  }
}
