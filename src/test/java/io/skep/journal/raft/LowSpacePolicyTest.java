package io.skep.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nothing but a start or a request that may free space uses up what a full disk has left. */
final class LowSpacePolicyTest {
  private static final long MEBIBYTE = 1 << 20;

  private final LowSpacePolicy low = new LowSpacePolicy();

  @Test
  void aLeaderWritesALittleAndThenOnlyWhenAsked() {
    assertThat(low.mayWrite(50 * MEBIBYTE)).isTrue();
    assertThat(low.mayWrite(51 * MEBIBYTE)).isFalse();
    low.grantCleanupAllowance();
    assertThat(low.mayWrite(60 * MEBIBYTE)).as("after the log was read again").isTrue();
    assertThat(low.mayWrite(60 * MEBIBYTE + MEBIBYTE / 2)).isTrue();
    assertThat(low.mayWrite(61 * MEBIBYTE)).isFalse();
    low.reset();
    assertThat(low.mayWrite(90 * MEBIBYTE)).isTrue();
  }

  @Test
  void aMemberThatStopsLaterIsStartedFromTheReserveTwiceAndThenOnlyWhenAsked() {
    assertThat(low.tryConsumeRestart()).isTrue();
    low.reset();
    assertThat(IntStream.range(0, 10).filter(_ -> low.tryConsumeRestart())).hasSize(2);
    low.grantCleanupAllowance();
    assertThat(IntStream.range(0, 10).filter(_ -> low.tryConsumeRestart())).hasSize(3);
  }

  @Test
  void theLeadershipIsOfferedAtOnceAndThenEverMoreRarely() {
    assertThat(
            IntStream.range(0, 60)
                .filter(second -> low.mayOfferLeadership(Duration.ofSeconds(second).toNanos())))
        .containsExactly(0, 2, 6, 14, 30);
  }
}
