package io.skep.agent.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.Frame;
import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class JitteredBackoffTest {
  private static final Frame.Pace SLOWEST = Frame.Pace.forNodeCount(10_000);

  private final JitteredBackoff pauses =
      new JitteredBackoff(Duration.ofMillis(100), Duration.ofSeconds(5), new Random(1));

  /** Pauses grew to 160 s among 4,500 workers, and the leader declared a waiting one down. */
  @Test
  void anAgentThatFailsAgainAndAgainCallsMoreOftenThanItWouldSendHeartbeats() {
    for (int i = 0; i < 100; i++) {
      pauses.recordFailure();
      assertThat(pauses.next(SLOWEST)).isLessThan(SLOWEST.scale(Duration.ofSeconds(1)));
      assertThat(pauses.next(Frame.Pace.NORMAL)).isLessThanOrEqualTo(Duration.ofSeconds(5));
    }
  }

  @Test
  void onlyLargeSwarmsSpreadTheirFirstCalls() {
    assertThat(
            Stream.generate(() -> pauses.afterLeaderLoss(Frame.Pace.NORMAL).toMillis()).limit(100))
        .allMatch(millis -> millis <= 100);
    assertThat(Stream.generate(() -> pauses.afterLeaderLoss(SLOWEST).toSeconds() / 10).limit(1000))
        .containsOnly(0L, 1L, 2L, 3L, 4L, 5L, 6L);
  }

  @Test
  void agentsOfASmallSwarmCallEverySecondDuringAShortOutage() {
    pauses.afterLeaderLoss(Frame.Pace.NORMAL);
    for (Duration out = Duration.ZERO; out.toSeconds() < 10; pauses.recordFailure()) {
      Duration pause = pauses.next(Frame.Pace.NORMAL);
      assertThat(pause).isLessThanOrEqualTo(Duration.ofSeconds(1));
      out = out.plus(pause);
    }
  }
}
