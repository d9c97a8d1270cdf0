package io.skep.audit.retention;

import java.util.function.Supplier;

/** Slows down background work, and cancels it. */
@FunctionalInterface
public interface Pace {
  /**
   * Pauses in proportion to the time that the last step of the work took.
   *
   * @param begun when that step began, as {@link System#nanoTime}
   * @throws java.util.concurrent.CancellationException if the work must stop
   */
  void rest(long begun);

  default <T> T rested(Supplier<T> part) {
    long begun = System.nanoTime();
    T done = part.get();
    rest(begun);
    return done;
  }
}
