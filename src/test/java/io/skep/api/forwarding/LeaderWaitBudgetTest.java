package io.skep.api.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** All requests that wait for a leader share one time limit. */
final class LeaderWaitBudgetTest {
  private final AtomicBoolean led = new AtomicBoolean();
  private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 1);
  private final LeaderWaitBudget leaderWait =
      new LeaderWaitBudget(led::get, Duration.ofSeconds(5), clock::get);

  private void pass(int seconds) {
    clock.addAndGet(Duration.ofSeconds(seconds).toNanos());
    leaderWait.refresh();
  }

  private void see(boolean leader) {
    led.set(leader);
    leaderWait.refresh();
  }

  @Test
  void aStartIsWaitedForAndNotForEver() {
    pass(5);
    assertThat(leaderWait.isExhausted()).isFalse();
    pass(1);
    assertThat(leaderWait.isExhausted()).isTrue();
  }

  @Test
  void itRunsFromWhenTheLeaderWasLostHoweverOftenOneLooks() {
    see(true);
    pass(60);
    assertThat(leaderWait.isExhausted()).isFalse();
    see(false);
    pass(4);
    pass(1);
    assertThat(leaderWait.isExhausted()).isFalse();
    pass(1);
    assertThat(leaderWait.isExhausted()).isTrue();
  }

  @Test
  void aLeaderThatComesEndsItAndTheNextLossBeginsAnew() {
    pass(60);
    see(true);
    assertThat(leaderWait.isExhausted()).isFalse();
    see(false);
    assertThat(leaderWait.isExhausted()).isFalse();
    pass(6);
    assertThat(leaderWait.isExhausted()).isTrue();
  }
}
