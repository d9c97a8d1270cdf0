package io.skep.agent.engine;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.host.TestDispatcher;
import io.skep.testbed.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class EngineCallsTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final EngineCalls calls =
      new EngineCalls(TestDispatcher.QUICK.maxCalls(), TestDispatcher.QUICK.maxLongCalls());

  @AfterEach
  void close() {
    calls.close();
  }

  private static String hang() {
    try {
      new CountDownLatch(1).await();
      return "never";
    } catch (InterruptedException e) {
      throw EngineException.unavailable("interrupted", e);
    }
  }

  @Test
  void aCallThatDoesNotAnswerFailsAtItsDeadline() {
    CompletableFuture<String> call = calls.run(Duration.ofMillis(50), EngineCallsTest::hang);
    assertThatThrownBy(() -> await(call))
        .hasRootCauseInstanceOf(InterruptedException.class)
        .cause()
        .hasMessage("no answer from the engine in PT0.05S");
  }

  @Test
  void noMoreCallsThanAllowedRunAtOnce() throws Exception {
    AtomicInteger now = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    List<CompletableFuture<Integer>> all = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      all.add(
          calls.run(
              LONG,
              () -> {
                most.accumulateAndGet(now.incrementAndGet(), Math::max);
                LockSupport.parkNanos(100_000);
                return now.decrementAndGet();
              }));
    }
    for (CompletableFuture<Integer> each : all) {
      await(each);
    }
    assertThat(most.get()).isLessThanOrEqualTo(TestDispatcher.QUICK.maxCalls());
  }

  @Test
  void cancellingInterrupts() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    CompletableFuture<String> call =
        calls.runWithoutTimeout(
            () -> {
              begun.countDown();
              try {
                return hang();
              } catch (EngineException e) {
                interrupted.countDown();
                throw e;
              }
            });
    assertThat(begun.await(Wait.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    call.cancel(false);
    assertThat(interrupted.await(Wait.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void closingEndsWhatRunsAndRefusesMore() {
    CompletableFuture<String> call = calls.runWithoutTimeout(EngineCallsTest::hang);
    calls.close();
    assertThatThrownBy(() -> await(call)).isNotNull();
    assertThat(calls.runWithoutTimeout(() -> "more").isCancelled()).isTrue();
  }
}
