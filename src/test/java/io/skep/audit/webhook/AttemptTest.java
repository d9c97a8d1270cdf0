package io.skep.audit.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pause between two attempts is as the endpoint wants it, within limits. */
final class AttemptTest {
  private static final Instant NOW = Instant.parse("2026-12-01T10:00:00Z");
  private static final Duration LEFT = Duration.ofHours(1);

  @ParameterizedTest
  @CsvSource({
    "'', 1",
    "120, 120",
    "0, 1",
    "soon, 1",
    "'Tue, 1 Dec 2026 10:02:00 GMT', 120",
    "'Tue, 1 Dec 2026 09:00:00 GMT', 1",
    "999999999, 3600"
  })
  void theEndpointMayAskForALongerOne(String retryAfter, long seconds) {
    assertThat(Attempt.ofResponse(503, retryAfter, NOW).retryDelay(0, LEFT, 0))
        .isEqualTo(Duration.ofSeconds(seconds));
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 2", "4, 16", "9, 300", "1000000, 300"})
  void itDoublesUpToFiveMinutes(int failures, long seconds) {
    Attempt failed = Attempt.failed("cannot connect");
    assertThat(failed.retryDelay(failures, LEFT, 0)).isEqualTo(Duration.ofSeconds(seconds));
    assertThat(failed.retryDelay(failures, LEFT, 1)).isEqualTo(Duration.ofMillis(seconds * 500));
  }

  @Test
  void onlyA2xxIsADelivery() {
    assertThat(Attempt.ofResponse(204, "", NOW).isDelivered()).isTrue();
    assertThat(Attempt.ofResponse(302, "", NOW).isDelivered()).isFalse();
    assertThat(Attempt.ofResponse(410, "", NOW).isHttpGone()).isTrue();
    assertThat(Attempt.failed("no answer").isDelivered()).isFalse();
  }
}
