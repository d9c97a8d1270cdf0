package io.skep.timer;

import java.time.Instant;
import java.time.InstantSource;

/**
 * A monotonic clock for timeouts within one process. It starts at the wall-clock time but ignores
 * later adjustments, so its times must not be stored or compared with those of another clock.
 */
public final class MonotonicClock implements InstantSource {
  private final Instant start = Instant.now();
  private final long startNanos = System.nanoTime();

  @Override
  public Instant instant() {
    return start.plusNanos(System.nanoTime() - startNanos);
  }
}
