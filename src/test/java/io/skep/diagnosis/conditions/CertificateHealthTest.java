package io.skep.diagnosis.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.diagnosis.conditions.CertificateHealth.Renewal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A certificate that was not renewed is reported before it expires. */
final class CertificateHealthTest {
  private static final Instant BEGINS = Instant.parse("2026-01-01T00:00:00Z");
  private static final Instant ENDS = BEGINS.plus(Duration.ofDays(90));
  private static final Instant ROOT_ENDS = BEGINS.plus(Duration.ofDays(7300));

  private static String after(long days) {
    return CertificateHealth.message(
            BEGINS, ENDS, ROOT_ENDS, Renewal.WORKER_TOKEN, BEGINS.plus(Duration.ofDays(days)))
        .orElse("ok");
  }

  @Test
  void aCertificateIsWellWhileItMayStillBeRenewed() {
    assertThat(after(0)).isEqualTo("ok");
    assertThat(after(72)).isEqualTo("ok");
  }

  @Test
  void oneThatIsNotRenewedInTimeIsNot() {
    assertThat(after(80)).contains("ends at 2026-04-01T00:00:00Z and was not renewed yet");
    assertThat(after(90)).contains("ended at", "docker swarm join-token worker");
    assertThat(after(-1)).contains("begins only at", "clock is wrong, set it");
  }

  @Test
  void aRootIsRotatedByHandAndNeedsNotice() {
    Instant rootEnds = BEGINS.plus(Duration.ofDays(100));
    assertThat(
            CertificateHealth.message(
                    BEGINS, ENDS, rootEnds, Renewal.OWN_KEY, BEGINS.plus(Duration.ofDays(20)))
                .orElse("ok"))
        .contains("docker swarm ca --rotate");
  }

  /** The only manager of a swarm was told to leave it, and so to lose all services and secrets. */
  @Test
  void nobodyIsToldToLeave() {
    for (Renewal renewal : Renewal.values()) {
      for (Instant now : List.of(BEGINS.minusSeconds(1), ENDS, ROOT_ENDS)) {
        assertThat(CertificateHealth.message(BEGINS, ENDS, ROOT_ENDS, renewal, now).orElseThrow())
            .doesNotContain("leave");
      }
    }
  }
}
