package io.skep.timer;

import java.time.Instant;
import java.time.InstantSource;

/**
 * A clock for waits within one process. It begins at the time of day, and does not follow when that
 * is set. Its times must not be stored, or compared with those of another clock.
 */
public final class SteadyClock implements InstantSource {
  private final Instant start = Instant.now();
  private final long startNanos = System.nanoTime();

  @Override
  public Instant instant() {
    return start.plusNanos(System.nanoTime() - startNanos);
  }
}
