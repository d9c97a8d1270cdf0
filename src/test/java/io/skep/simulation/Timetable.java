package io.skep.simulation;

import io.skep.model.spec.ServiceSpec;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.Optional;
import java.util.stream.Stream;

/** The schedules of simulated jobs, with due times that are worked out without a cron parser. */
enum Timetable {
  EVERY_10_SECONDS("*/10 * * * * *", 10, 0),
  EVERY_30_SECONDS("*/30 * * * * *", 30, 0),
  EVERY_MINUTE("* * * * *", 60, 0),
  /** Follows the wall clock, which in this zone differs from UTC by whole hours. */
  HOURLY("30 * * * *", 3600, 1800),
  /** At a time that is skipped in spring and repeated in autumn. */
  NIGHTLY("30 2 * * *", 0, 0);

  static final String LABEL = "io.skep.cron";
  static final ZoneId ZONE = ZoneId.of("Europe/Berlin");

  /** When the clocks of the zone go from 02:00 to 03:00. */
  static final Instant SPRING = Instant.parse("2026-03-29T01:00:00Z");

  /** When they go from 03:00 to 02:00. */
  static final Instant AUTUMN = Instant.parse("2026-10-25T01:00:00Z");

  final String text;
  private final long period;
  private final long phase;

  Timetable(String text, long period, long phase) {
    this.text = text;
    this.period = period;
    this.phase = phase;
  }

  static Optional<Timetable> of(ServiceSpec spec) {
    return spec.label(LABEL)
        .flatMap(text -> Stream.of(values()).filter(it -> it.text.equals(text)).findAny());
  }

  /** Returns the first due time after this time. */
  Instant after(Instant time) {
    if (this != NIGHTLY) {
      long past = Math.floorDiv(time.getEpochSecond() - phase, period);
      return Instant.ofEpochSecond((past + 1) * period + phase);
    }
    LocalDate day = LocalDate.ofInstant(time, ZONE);
    return night(day).isAfter(time) ? night(day) : night(day.plusDays(1));
  }

  /** A skipped time is due at the change, and a repeated one at its first occurrence. */
  private static Instant night(LocalDate day) {
    LocalDateTime local = day.atTime(2, 30);
    ZoneOffsetTransition change = ZONE.getRules().getTransition(local);
    return change != null && change.isGap() ? change.getInstant() : local.atZone(ZONE).toInstant();
  }
}
