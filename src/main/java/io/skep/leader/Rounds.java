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
final class Rounds {
  sealed interface Message {}

  private record Due() implements Message {}

  private record Done(@Nullable Throwable failure) implements Message {}

  private Rounds() {}

  /** Runs each round inside the actor, so the round must not block. */
  static Behavior<Message> quick(Duration pause, Runnable round) {
    return on(Runnable::run, pause, ended -> round);
  }

  /**
   * Runs each round on a new thread. The thread is never interrupted, because an interrupt would
   * close files that it shares with other threads.
   *
   * @param work creates the round at each (re)start; its argument turns true when the actor stops
   */
  static Behavior<Message> blocking(
      Thread.Builder threads, Duration pause, Function<BooleanSupplier, Runnable> work) {
    return on(threads::start, pause, work);
  }

  private static Behavior<Message> on(
      Executor executor, Duration pause, Function<BooleanSupplier, Runnable> work) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  AtomicBoolean ended = new AtomicBoolean();
                  Runnable round = work.apply(ended::get);
                  timers.startSingleTimer(new Due(), pause);
                  return Behaviors.receive(Message.class)
                      .onMessage(Due.class, due -> begin(context, round, executor))
                      .onMessage(Done.class, done -> next(timers, pause, done))
                      .onSignal(PostStop.class, signal -> end(ended))
                      .onSignal(PreRestart.class, signal -> end(ended))
                      .build();
                }));
  }

  private static Behavior<Message> begin(
      ActorContext<Message> context, Runnable round, Executor executor) {
    context.pipeToSelf(
        CompletableFuture.runAsync(round, executor), (nothing, failure) -> new Done(failure));
    return Behaviors.same();
  }

  private static Behavior<Message> next(TimerScheduler<Message> timers, Duration pause, Done done) {
    Throwable failure = done.failure();
    if (failure != null) {
      throw OwnThreads.unchecked(failure);
    }
    timers.startSingleTimer(new Due(), pause);
    return Behaviors.same();
  }

  private static Behavior<Message> end(AtomicBoolean ended) {
    ended.set(true);
    return Behaviors.same();
  }
}
