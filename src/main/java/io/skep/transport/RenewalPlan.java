package io.skep.transport;

import io.skep.ca.CertificateAuthority;
import java.time.Duration;
import java.time.Instant;

/** Schedules a certificate's renewal at a random point between 50 and 80 % of its lifetime. */
public final class RenewalPlan {
  private static final double MIN_FRACTION = 0.5;
  private static final double FRACTION_RANGE = 0.3;
  private static final double WARNING_FRACTION = 0.85;

  private RenewalPlan() {}

  /** {@code random} (0 to 1) spreads the renewals of nodes certified at the same time. */
  static Instant due(Instant notBefore, Instant notAfter, double random) {
    return at(notBefore, notAfter, MIN_FRACTION + FRACTION_RANGE * random);
  }

  /** The time from which failed renewals are logged as warnings. */
  public static Instant warningTime(Instant notBefore, Instant notAfter) {
    return at(notBefore, notAfter, WARNING_FRACTION);
  }

  /** Returns the time at this fraction of the lifetime, not counting the backdated start. */
  private static Instant at(Instant notBefore, Instant notAfter, double fraction) {
    Instant issued = notBefore.plus(CertificateAuthority.BACKDATED);
    Instant from = issued.isBefore(notAfter) ? issued : notBefore;
    return from.plusMillis((long) (Duration.between(from, notAfter).toMillis() * fraction));
  }
}
