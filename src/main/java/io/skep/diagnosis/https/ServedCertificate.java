package io.skep.diagnosis.https;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The certificate that a TLS client gets from the swarm for a domain. The issuer is empty if there
 * is none; the summary gives the state in a sentence.
 */
public record ServedCertificate(
    State state, String issuer, @Nullable Instant notAfter, String summary) {
  /** A certificate is EXPIRING in the last sixth of its lifetime; a proxy renews it earlier. */
  private static final int EXPIRING_DIVISOR = 6;

  public enum State {
    VALID,
    EXPIRING,
    EXPIRED,
    UNTRUSTED,
    MISSING,
    UNREACHABLE
  }

  static ServedCertificate unreachable(String why) {
    return new ServedCertificate(State.UNREACHABLE, "", null, "not served, as " + why);
  }

  /** Evaluates a certificate, given its DNS names and whether this node trusts its chain. */
  static ServedCertificate of(
      String domain,
      List<String> names,
      String issuer,
      Instant notBefore,
      Instant notAfter,
      boolean isTrusted,
      Instant now) {
    String wildcard = domain.replaceFirst("^[^.]+", "*");
    if (names.stream()
        .noneMatch(name -> name.equalsIgnoreCase(domain) || name.equalsIgnoreCase(wildcard))) {
      return new ServedCertificate(
          State.MISSING,
          "",
          null,
          "no certificate yet; the domain must lead to the swarm's ports 80 and 443");
    }
    Instant expiringFrom =
        notAfter.minus(Duration.between(notBefore, notAfter).dividedBy(EXPIRING_DIVISOR));
    State state;
    String detail;
    if (now.isAfter(notAfter)) {
      state = State.EXPIRED;
      detail = "expired on %s";
    } else if (!isTrusted) {
      state = State.UNTRUSTED;
      detail = "valid until %s, but this node does not trust its issuer";
    } else if (now.isAfter(expiringFrom)) {
      state = State.EXPIRING;
      detail = "has not been renewed, and expires on %s";
    } else {
      state = State.VALID;
      detail = "valid until %s";
    }
    return new ServedCertificate(
        state,
        issuer,
        notAfter,
        "certificate from "
            + issuer
            + ", "
            + detail.replace("%s", LocalDate.ofInstant(notAfter, ZoneOffset.UTC).toString()));
  }
}
