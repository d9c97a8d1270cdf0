package io.skep.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ResultTimeoutsTest {
  @Test
  void whoIsLateIsAnsweredInItsPlaceAndLeftAsItIs() {
    var answerTimeouts = new ResultTimeouts<>(Duration.ofMillis(20), () -> "late");
    var first = new CompletableFuture<String>();
    var second = new CompletableFuture<String>();
    var told = answerTimeouts.withTimeout(first);
    var toldNext = answerTimeouts.withTimeout(second);
    assertThat(told.join()).isEqualTo("late");
    assertThat(toldNext.join()).isEqualTo("late");
    assertThat(first).isNotDone();
    // The timer has ended and must start again.
    assertThat(answerTimeouts.withTimeout(second).join()).isEqualTo("late");
  }

  @Test
  void whoIsInTimeIsHeard() {
    var answerTimeouts = new ResultTimeouts<>(Duration.ofDays(1), () -> "late");
    var answer = new CompletableFuture<String>();
    var told = answerTimeouts.withTimeout(answer);
    answer.complete("done");
    assertThat(told.join()).isEqualTo("done");
    assertThat(answerTimeouts.withTimeout(CompletableFuture.completedFuture("known")).join())
        .isEqualTo("known");
    var failing = new CompletableFuture<String>();
    var toldOfFailure = answerTimeouts.withTimeout(failing);
    failing.completeExceptionally(new IllegalStateException("broken"));
    assertThat(toldOfFailure).isCompletedExceptionally();
  }
}
