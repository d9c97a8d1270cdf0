package io.skep.leader;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/** Runs a control loop (duty) of the leader in rounds, with a fixed delay before each. */
final class PeriodicDuty {
  sealed interface Message {}

  private record Due() implements Message {}

  private record Done(@Nullable Throwable failure) implements Message {}

  private PeriodicDuty() {}

  /** Runs each round inside the actor, so the round must not block. */
  static Behavior<Message> nonBlocking(Duration delay, Runnable round) {
    return create(Runnable::run, delay, stopped -> round);
  }

  /**
   * Runs each round on a new thread. The thread is never interrupted, because an interrupt would
   * close files that it shares with other threads. {@code roundFactory} creates the round at each
   * (re)start; its argument turns true when the actor stops.
   */
  static Behavior<Message> blocking(
      Thread.Builder threads, Duration delay, Function<BooleanSupplier, Runnable> roundFactory) {
    return create(threads::start, delay, roundFactory);
  }

  private static Behavior<Message> create(
      Executor executor, Duration delay, Function<BooleanSupplier, Runnable> roundFactory) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  AtomicBoolean stopped = new AtomicBoolean();
                  Runnable round = roundFactory.apply(stopped::get);
                  timers.startSingleTimer(new Due(), delay);
                  return Behaviors.receive(Message.class)
                      .onMessage(Due.class, due -> startRound(context, round, executor))
                      .onMessage(Done.class, done -> scheduleNext(timers, delay, done))
                      .onSignal(PostStop.class, signal -> stop(stopped))
                      .onSignal(PreRestart.class, signal -> stop(stopped))
                      .build();
                }));
  }

  private static Behavior<Message> startRound(
      ActorContext<Message> context, Runnable round, Executor executor) {
    context.pipeToSelf(
        CompletableFuture.runAsync(round, executor), (nothing, failure) -> new Done(failure));
    return Behaviors.same();
  }

  private static Behavior<Message> scheduleNext(
      TimerScheduler<Message> timers, Duration delay, Done done) {
    Throwable failure = done.failure();
    if (failure != null) {
      throw ThreadedDuty.unchecked(failure); // the supervisor then restarts the actor
    }
    timers.startSingleTimer(new Due(), delay);
    return Behaviors.same();
  }

  private static Behavior<Message> stop(AtomicBoolean stopped) {
    stopped.set(true);
    return Behaviors.same();
  }
}
