package io.skep.timer;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The scheduler keeps the contract of Pekko's own. */
final class TicklessSchedulerTest {
  private static final Duration SHORT = Duration.ofMillis(15);
  private static final Duration NEVER = Duration.ofDays(1);

  private final ActorSystem system =
      ActorSystem.create(
          "timers",
          ConfigFactory.parseString(
              "pekko.scheduler.implementation = " + TicklessScheduler.class.getName()));
  private final Scheduler scheduler = system.scheduler();

  @AfterEach
  void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  @Test
  void aTimerIsNotEarlyAndCannotBeCancelledAfterwards() {
    CompletableFuture<Long> fired = new CompletableFuture<>();
    long begun = System.nanoTime();
    Cancellable timer =
        scheduler.scheduleOnce(SHORT, () -> fired.complete(System.nanoTime()), system.dispatcher());

    assertThat(fired.join() - begun).isGreaterThanOrEqualTo(SHORT.toNanos());
    assertThat(timer.cancel()).isFalse();
    assertThat(timer.isCancelled()).isFalse();
  }

  @Test
  void timersRepeatUntilTheyAreCancelled() {
    AtomicInteger byRate = new AtomicInteger();
    AtomicInteger byDelay = new AtomicInteger();
    Cancellable timer =
        scheduler.scheduleAtFixedRate(SHORT, SHORT, byRate::incrementAndGet, system.dispatcher());
    await().until(() -> byRate.get() > 2);

    assertThat(timer.cancel()).isTrue();
    int runs = byRate.get();
    scheduler.scheduleWithFixedDelay(SHORT, SHORT, byDelay::incrementAndGet, system.dispatcher());
    await().until(() -> byDelay.get() > 5);

    assertThat(byRate.get()).as("one may have begun before").isLessThanOrEqualTo(runs + 1);
    assertThat(timer.cancel()).isFalse();
  }

  @Test
  void atTheEndOnlyTasksThatAskForItRunAndNewOnesAreRefused() {
    List<String> ran = new CopyOnWriteArrayList<>();
    Scheduler.TaskRunOnClose asking = () -> ran.add("asking");
    scheduler.scheduleOnce(NEVER, () -> ran.add("plain"), system.dispatcher());
    scheduler.scheduleOnce(NEVER, asking, system.dispatcher());
    scheduler.scheduleOnce(NEVER, asking, system.dispatcher()).cancel();

    stop();

    assertThat(ran).containsExactly("asking");
    assertThatThrownBy(() -> scheduler.scheduleOnce(SHORT, asking, system.dispatcher()))
        .isInstanceOf(IllegalStateException.class);
  }
}
