package io.skep.audit.retention;

import java.util.function.Supplier;

/** Slows down background work, and cancels it. */
@FunctionalInterface
public interface Throttle {
  /**
   * Pauses in proportion to the time that the last step of the work took.
   *
   * @param startNanos when that step began, as {@link System#nanoTime}
   * @throws java.util.concurrent.CancellationException if the work must stop
   */
  void pause(long startNanos);

  default <T> T runThenPause(Supplier<T> step) {
    long startNanos = System.nanoTime();
    T result = step.get();
    pause(startNanos);
    return result;
  }
}
