package io.skep.leader;

import io.skep.model.Failures;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Supervises a control loop (duty) of the leader that blocks and so has its own threads. */
final class ThreadedDuty {
  private ThreadedDuty() {}

  /**
   * Returns an actor that runs the work until the actor stops or restarts. {@code start} takes a
   * callback for fatal failures, starts the work, and returns an action that stops it.
   */
  static Behavior<Throwable> of(Function<Consumer<Throwable>, Runnable> start) {
    return Behaviors.setup(
        context -> {
          Runnable stopAction = start.apply(context.getSelf()::tell);
          return Behaviors.receive(Throwable.class)
              .onAnyMessage(
                  failure -> {
                    throw unchecked(failure);
                  })
              .onSignal(PostStop.class, signal -> stop(stopAction))
              .onSignal(PreRestart.class, signal -> stop(stopAction))
              .build();
        });
  }

  private static Behavior<Throwable> stop(Runnable stopAction) {
    stopAction.run();
    return Behaviors.same();
  }

  /** Wraps another thread's failure, so that throwing it makes the supervisor restart. */
  static RuntimeException unchecked(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return cause instanceof RuntimeException unchecked
        ? unchecked
        : new IllegalStateException(cause);
  }
}
