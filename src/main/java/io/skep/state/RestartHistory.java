package io.skep.state;

import java.time.Instant;
import java.util.List;

/** When the tasks of one slot (replica) were restarted under a service revision, oldest first. */
public record RestartHistory(long revision, List<Instant> restarts) {
  /** How many restarts are kept, unless the restart policy allows more attempts. */
  public static final int MAX_RESTARTS = 1000;

  public RestartHistory {
    restarts = PackedTimes.from(restarts); // a compact, immutable list
  }

  static RestartHistory of(long revision) {
    return new RestartHistory(revision, List.of());
  }

  RestartHistory with(Instant time, long maxSize) {
    return new RestartHistory(revision, PackedTimes.from(restarts).plus(time, maxSize));
  }
}
