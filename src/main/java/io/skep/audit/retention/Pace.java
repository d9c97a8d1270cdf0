package io.skep.audit.retention;

import java.util.function.Supplier;

/** Slows down work in the background, and ends it. */
@FunctionalInterface
public interface Pace {
  /**
   * Pauses in proportion to the time that the last part of the work took.
   *
   * @param begun when that part began, as {@link System#nanoTime}
   * @throws java.util.concurrent.CancellationException if the work must end
   */
  void rest(long begun);

  /** Does a part of the work, and then pauses. */
  default <T> T rested(Supplier<T> part) {
    long begun = System.nanoTime();
    T done = part.get();
    rest(begun);
    return done;
  }
}
