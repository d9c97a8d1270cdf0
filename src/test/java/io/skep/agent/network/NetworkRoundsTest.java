package io.skep.agent.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The pauses between rounds. */
final class NetworkRoundsTest {
  @Test
  void slowRoundsRestLongerButNeverASecond() {
    assertThat(NetworkRounds.restAfter(Duration.ofMillis(10))).hasMillis(30);
    assertThat(NetworkRounds.restAfter(Duration.ofSeconds(10))).hasMillis(500);
  }

  @Test
  void checksBecomeRarerWhileNothingHappens() {
    assertThat(NetworkRounds.rareCheck(Duration.ZERO)).hasSeconds(15);
    assertThat(NetworkRounds.rareCheck(Duration.ofSeconds(40))).hasSeconds(40);
    assertThat(NetworkRounds.rareCheck(Duration.ofDays(1))).hasSeconds(60);
  }
}
