package io.skep.state;

import java.time.Instant;
import java.util.List;

/** The times at which a slot's tasks were restarted under one service revision, oldest first. */
public record RestartHistory(long revision, List<Instant> restarts) {
  /** How many restarts are kept, unless the restart policy allows more attempts. */
  public static final int MAX_RESTARTS = 1000;

  public RestartHistory {
    restarts = PackedTimes.from(restarts);
  }

  static RestartHistory of(long revision) {
    return new RestartHistory(revision, List.of());
  }

  RestartHistory with(Instant time, long maxSize) {
    return new RestartHistory(revision, PackedTimes.from(restarts).plus(time, maxSize));
  }
}
