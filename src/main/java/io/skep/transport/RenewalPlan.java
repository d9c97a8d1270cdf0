package io.skep.transport;

import io.skep.ca.CertificateAuthority;
import java.time.Duration;
import java.time.Instant;

/** Schedules a certificate's renewal at a random point between 50 and 80 % of its lifetime. */
public final class RenewalPlan {
  private static final double EARLIEST = 0.5;
  private static final double SPAN = 0.3;
  private static final double WARN_FROM = 0.85;

  private RenewalPlan() {}

  /**
   * The time to renew.
   *
   * @param random from 0 to 1; spreads the renewals of nodes that were certified at the same time
   */
  static Instant due(Instant notBefore, Instant notAfter, double random) {
    return at(notBefore, notAfter, EARLIEST + SPAN * random);
  }

  /** The time from which failed renewals are logged as warnings. */
  public static Instant danger(Instant notBefore, Instant notAfter) {
    return at(notBefore, notAfter, WARN_FROM);
  }

  /** Returns the time at this fraction of the lifetime, not counting the backdated start. */
  private static Instant at(Instant notBefore, Instant notAfter, double share) {
    Instant made = notBefore.plus(CertificateAuthority.BACKDATED);
    Instant from = made.isBefore(notAfter) ? made : notBefore;
    return from.plusMillis((long) (Duration.between(from, notAfter).toMillis() * share));
  }
}
