package io.skep.leader;

import io.skep.model.Failures;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The actor of a duty whose work blocks all the time, and so runs on threads of its own. */
final class OwnThreads {
  private OwnThreads() {}

  /**
   * Starts the work, and ends it when the actor stops or restarts.
   *
   * @param start gets where to send a failure that has ended the work, and returns what ends it
   */
  static Behavior<Throwable> of(Function<Consumer<Throwable>, Runnable> start) {
    return Behaviors.setup(
        context -> {
          Runnable end = start.apply(context.getSelf()::tell);
          return Behaviors.receive(Throwable.class)
              .onAnyMessage(
                  failure -> {
                    throw unchecked(failure);
                  })
              .onSignal(PostStop.class, signal -> ended(end))
              .onSignal(PreRestart.class, signal -> ended(end))
              .build();
        });
  }

  private static Behavior<Throwable> ended(Runnable end) {
    end.run();
    return Behaviors.same();
  }

  /** Returns another thread's failure in a form that a supervisor answers with a restart. */
  static RuntimeException unchecked(Throwable failure) {
    Throwable why = Failures.unwrap(failure);
    return why instanceof RuntimeException same ? same : new IllegalStateException(why);
  }
}
