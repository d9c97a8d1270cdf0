package io.skep.leader;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** However a duty fails, it starts again, no other does, and its report says so. */
final class RunningDutiesTest {
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

  private final ActorTestKit kit = ActorTestKit.create();
  private final AtomicInteger bystanderStarts = new AtomicInteger();
  private final AtomicInteger attempts = new AtomicInteger();
  private volatile Instant now = NOON;
  private ActorRef<Void> term;

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void aRoundThatThrowsOnItsThreadIsFollowedByFurtherRounds() {
    RunningDuties duties =
        start(
            Duty.of(
                "retention",
                _ ->
                    PeriodicDuty.blocking(
                        Thread.ofVirtual(),
                        PAUSE,
                        _ -> () -> failOnce(new NoClassDefFoundError("planted")))));

    await().until(() -> attempts.get() >= 3);
    assertRestartedAlone(duties, "planted");
  }

  @Test
  void workOnThreadsOfItsOwnIsEndedBeforeItStartsAgain() {
    List<String> steps = new CopyOnWriteArrayList<>();
    RunningDuties duties =
        start(
            Duty.of(
                "trail",
                _ ->
                    ThreadedDuty.of(
                        failed -> {
                          steps.add("start");
                          if (steps.size() == 1) {
                            failed.accept(new IOException("planted"));
                          }
                          return () -> steps.add("end");
                        })));

    await().until(() -> steps.size() == 3);
    assertRestartedAlone(duties, "planted");
    kit.stop(term);
    assertThat(steps).containsExactly("start", "end", "start", "end");
  }

  @Test
  void aDutyThatFailsWhileItStartsIsStartedAgain() {
    RunningDuties duties =
        start(
            Duty.of(
                "cron",
                _ -> {
                  failOnce(new AssertionError("planted"));
                  return Behaviors.empty();
                }));

    await().until(() -> attempts.get() == 2);
    assertRestartedAlone(duties, "planted");
  }

  @Test
  void aDutyThatStopsIsStartedAgain() {
    RunningDuties duties =
        start(
            Duty.of(
                "cron",
                _ -> attempts.incrementAndGet() == 1 ? Behaviors.stopped() : Behaviors.empty()));

    await().until(() -> attempts.get() == 2);
    assertRestartedAlone(duties, "has stopped");
  }

  @Test
  void aLongRoundLearnsThatTheTermHasEnded() {
    CompletableFuture<BooleanSupplier> ended = new CompletableFuture<>();
    start(
        Duty.of(
            "retention",
            _ ->
                PeriodicDuty.blocking(
                    Thread.ofVirtual(), PAUSE, asked -> () -> ended.complete(asked))));

    assertThat(ended.join().getAsBoolean()).isFalse();
    kit.stop(term);
    assertThat(ended.join().getAsBoolean()).isTrue();
  }

  @Test
  void onlyFailuresInARowMakeTheLeaderUnhealthy() {
    DutyReport report = new DutyReport("retention", () -> now);
    for (int minutes = 2; minutes <= 10; minutes += 2) {
      now = NOON.plus(Duration.ofMinutes(minutes));
      report.recordFailure(new IllegalStateException("rare"));
    }
    report.setWaiting(Optional.of("the database\n\033is away"));
    assertThat(report.status())
        .isEqualTo(new DutyStatus("retention", "waiting", 5, "the database is away"));
    assertThat(DutyStatus.failureWarning(List.of(report.status()))).isEmpty();

    report.recordFailure(new IllegalStateException("again"));
    report.recordFailure(new IllegalStateException("and again"));
    assertThat(DutyStatus.failureWarning(List.of(report.status())).orElseThrow())
        .contains("'retention' keeps failing", "12:10:00Z", "and again");

    report.setWaiting(Optional.empty());
    now = now.plusSeconds(61);
    assertThat(report.status().state()).isEqualTo("running");
    assertThat(report.status().failures()).isEqualTo(7);
  }

  private void failOnce(Error failure) {
    if (attempts.incrementAndGet() == 1) {
      throw failure;
    }
  }

  private RunningDuties start(Duty<?> duty) {
    Duty<Void> bystander =
        Duty.of(
            "bystander",
            _ -> {
              bystanderStarts.incrementAndGet();
              return Behaviors.empty();
            });
    CompletableFuture<RunningDuties> started = new CompletableFuture<>();
    term =
        kit.spawn(
            Behaviors.setup(
                context -> {
                  started.complete(
                      RunningDuties.start(context, List.of(duty, bystander), () -> now));
                  return Behaviors.empty();
                }));
    return started.join();
  }

  private void assertRestartedAlone(RunningDuties duties, String reason) {
    await().until(() -> bystanderStarts.get() > 0);
    assertThat(bystanderStarts).hasValue(1);
    assertThat(duties.status()).extracting(DutyStatus::state).containsOnly("running");
    assertThat(duties.status()).extracting(DutyStatus::failures).containsExactly(1L, 0L);
    assertThat(duties.status().getFirst().detail()).contains(reason);
  }
}
