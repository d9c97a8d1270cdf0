package io.skep.audit.stats;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/** The sums that become a {@link ServiceWeek}; times in milliseconds. */
final class WeekTally {
  long wanted;
  long available;
  long complete;
  long restarts;
  long updates;
  long failedUpdates;
  final Durations recoveries = new Durations();
  @Nullable Instant failingSince;

  boolean isEmpty() {
    return wanted <= 0 && restarts == 0 && updates == 0;
  }

  /** Clamps the times, because clock skew between managers can make a sum slightly negative. */
  ServiceWeek of(String service, LocalDate monday) {
    return new ServiceWeek(
        service,
        monday,
        Duration.ofMillis(Math.max(0, wanted)),
        Duration.ofMillis(Math.clamp(available, 0, Math.max(0, wanted))),
        Duration.ofMillis(Math.clamp(complete, 0, Math.max(0, wanted))),
        restarts,
        updates,
        failedUpdates,
        recoveries.count(),
        recoveries.median(),
        recoveries.longest(),
        failingSince);
  }
}
