package io.skep.audit.stats;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/** The sums that become a {@link ServiceWeek}; times in milliseconds. */
final class WeekTally {
  long desiredMillis; // while at least one task should run
  long availableMillis; // the part of that time in which at least one ran
  long allTasksMillis; // the part of that time in which all desired tasks ran
  long restarts;
  long updates;
  long failedUpdates;
  final Durations recoveries = new Durations(); // how long each failure lasted
  @Nullable Instant failingSince;

  boolean isEmpty() {
    return desiredMillis <= 0 && restarts == 0 && updates == 0;
  }

  /** Clamps the times, because clock skew between managers can make a sum slightly negative. */
  ServiceWeek toServiceWeek(String service, LocalDate monday) {
    return new ServiceWeek(
        service,
        monday,
        Duration.ofMillis(Math.max(0, desiredMillis)),
        Duration.ofMillis(Math.clamp(availableMillis, 0, Math.max(0, desiredMillis))),
        Duration.ofMillis(Math.clamp(allTasksMillis, 0, Math.max(0, desiredMillis))),
        restarts,
        updates,
        failedUpdates,
        recoveries.count(),
        recoveries.median(),
        recoveries.max(),
        failingSince);
  }
}
