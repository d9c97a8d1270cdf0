package io.skep.diagnosis.doctor;

import io.skep.audit.stats.LogGrowth;
import io.skep.diagnosis.health.DiskOutlook;
import io.skep.model.display.Sizes;
import java.time.Duration;
import java.util.Locale;

/** The {@code skep doctor} check of how fast the event log grows. */
final class LogChecks {
  private static final long DAY = Duration.ofDays(1).toSeconds();
  private static final Duration SOON = Duration.ofDays(30);

  /** A shorter measurement may only show a new swarm's initial burst, so it warns later. */
  private static final Duration TELLING = Duration.ofMinutes(10);

  private LogChecks() {}

  static Check growth(DiskOutlook outlook, boolean naming) {
    LogGrowth growth = outlook.growth();
    String size =
        outlook.stored().isPresent()
            ? "The log has " + Sizes.text(outlook.stored().getAsLong()) + ", and"
            : "The log in Cassandra";
    if (growth.eventsPerSecond() == 0) {
      return Check.ok("log", size + " has not grown in the last hour.");
    }
    String rate =
        String.format(
            Locale.ROOT,
            "%s grows by %,d events (%s) a day",
            size,
            Math.round(growth.eventsPerSecond() * DAY),
            Sizes.text((long) (growth.bytesPerSecond() * DAY)));
    String writer =
        growth
            .writer()
            .filter(_ -> naming)
            .map(
                most ->
                    "; service %s writes %d %% of that"
                        .formatted(most.service(), Math.round(100 * most.share())))
            .orElse("");
    Duration left = outlook.fullIn().orElse(null);
    if (left == null) {
      return Check.ok(
          "log",
          rate
              + writer
              + "."
              + outlook
                  .bound()
                  .map(limit -> " Above " + Sizes.text(limit) + ", events are due for the archive.")
                  .orElse(""));
    }
    String words = rate + writer + ". At this rate, the disk is full in " + text(left);
    Duration near = growth.measured().compareTo(TELLING) < 0 ? Duration.ofDays(1) : SOON;
    return left.compareTo(near) < 0
        ? Check.warning(
            "log", words + ": stop what writes so much, or see the setting skep.retention.archive.")
        : Check.ok("log", words + ".");
  }

  private static String text(Duration time) {
    if (time.toDays() >= 2 * 365) {
      return time.toDays() / 365 + " years";
    }
    if (time.toDays() >= 2) {
      return time.toDays() + " days";
    }
    return time.toHours() >= 2 ? time.toHours() + " hours" : time.toMinutes() + " minutes";
  }
}
