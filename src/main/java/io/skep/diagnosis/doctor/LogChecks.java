package io.skep.diagnosis.doctor;

import io.skep.audit.stats.LogGrowth;
import io.skep.diagnosis.conditions.DiskForecast;
import io.skep.model.display.Sizes;
import java.time.Duration;
import java.util.Locale;

/** The {@code skep doctor} check of how fast the event log grows. */
final class LogChecks {
  private static final long SECONDS_PER_DAY = Duration.ofDays(1).toSeconds();
  private static final Duration WARNING_PERIOD = Duration.ofDays(30);

  /** A shorter measurement may only show a new swarm's initial burst, so it warns later. */
  private static final Duration MIN_RELIABLE_WINDOW = Duration.ofMinutes(10);

  private LogChecks() {}

  static Check checkGrowth(DiskForecast forecast, boolean showServiceNames) {
    LogGrowth growth = forecast.growth();
    String size =
        forecast.logBytes().isPresent()
            ? "The log has " + Sizes.text(forecast.logBytes().getAsLong()) + ", and"
            : "The log in Cassandra";
    if (growth.eventsPerSecond() == 0) {
      return Check.ok("log", size + " has not grown in the last hour.");
    }
    String rate =
        String.format(
            Locale.ROOT,
            "%s grows by %,d events (%s) a day",
            size,
            Math.round(growth.eventsPerSecond() * SECONDS_PER_DAY),
            Sizes.text((long) (growth.bytesPerSecond() * SECONDS_PER_DAY)));
    String writer =
        growth
            .topWriter()
            .filter(_ -> showServiceNames)
            .map(
                top ->
                    "; service %s writes %d %% of that"
                        .formatted(top.service(), Math.round(100 * top.share())))
            .orElse("");
    Duration untilFull = forecast.timeUntilFull().orElse(null);
    if (untilFull == null) {
      return Check.ok(
          "log",
          rate
              + writer
              + "."
              + forecast
                  .sizeLimit()
                  .map(limit -> " Above " + Sizes.text(limit) + ", events are due for the archive.")
                  .orElse(""));
    }
    String message = rate + writer + ". At this rate, the disk is full in " + format(untilFull);
    Duration warnWithin =
        growth.window().compareTo(MIN_RELIABLE_WINDOW) < 0 ? Duration.ofDays(1) : WARNING_PERIOD;
    return untilFull.compareTo(warnWithin) < 0
        ? Check.warning(
            "log",
            message + ": stop what writes so much, or see the setting skep.retention.archive.")
        : Check.ok("log", message + ".");
  }

  private static String format(Duration time) {
    if (time.toDays() >= 2 * 365) {
      return time.toDays() / 365 + " years";
    }
    if (time.toDays() >= 2) {
      return time.toDays() + " days";
    }
    return time.toHours() >= 2 ? time.toHours() + " hours" : time.toMinutes() + " minutes";
  }
}
