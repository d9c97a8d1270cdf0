package io.skep.daemon.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class IdleDetectorTest {
  private final IdleDetector moments = new IdleDetector();
  private Duration now = Duration.ZERO;
  private Duration cpu = Duration.ZERO;

  private boolean after(int seconds, int percent) {
    now = now.plusSeconds(seconds);
    cpu = cpu.plusMillis(10L * seconds * percent);
    return moments.sample(now, cpu);
  }

  @Test
  void comesOnceTwentySecondsAfterTheLastWork() {
    assertThat(after(40, 1)).isFalse();
    assertThat(after(4, 90)).isFalse();
    assertThat(after(12, 1)).isFalse();
    assertThat(after(4, 90)).isFalse();
    assertThat(after(12, 1)).isFalse();
    assertThat(after(8, 1)).isTrue();
    assertThat(after(60, 1)).isFalse();
  }

  @Test
  void comesAfterAChangeOfTheRoleHoweverCheapThatWas() {
    after(40, 1);
    moments.recordWork();
    assertThat(after(4, 1)).isFalse();
    assertThat(after(16, 1)).isTrue();
  }
}
