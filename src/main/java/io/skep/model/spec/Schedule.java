package io.skep.model.spec;

import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * When a job is due, from its label {@code io.skep.cron}.
 *
 * <p>Daylight saving is handled as by Debian's cron(8). A fixed time of day that is skipped is due
 * at the change, and one that is repeated is due only the first time. A schedule whose minute or
 * hour begins with {@code *} follows the wall clock.
 */
public final class Schedule {
  public static final String LABEL = "io.skep.cron";

  private static final String ZONE_LABEL = LABEL + ".timezone";

  /** Covers the longest wait for a date on a given weekday: 40 years, for 29 February. */
  private static final Duration SEARCH_LIMIT = Duration.ofDays(41 * 366);

  private static final Duration CLOCK_CORRECTION_THRESHOLD = Duration.ofHours(3);

  /** An arbitrary time from which to check that a schedule is ever due. */
  private static final Instant ANY_TIME = Instant.parse("2030-01-01T00:00:00Z");

  private final String text;
  private final List<CronExpression> expressions;
  private final ZoneId zone;
  private final boolean legacyDayRule;

  private Schedule(String text, ZoneId zone, boolean legacyDayRule) {
    this.text = text;
    this.expressions = CronExpression.parse(text, legacyDayRule);
    this.zone = zone;
    this.legacyDayRule = legacyDayRule;
  }

  /** Whether the spec is a job with the label, valid or not. */
  public static boolean isSetOn(ServiceSpec spec) {
    return spec.runsToCompletion() && spec.label(LABEL).isPresent();
  }

  /** Parses the labels by the current rules; empty if the schedule is missing or invalid. */
  public static Optional<Schedule> of(ServiceSpec spec) {
    try {
      return isSetOn(spec) ? Optional.of(read(spec)) : Optional.empty();
    } catch (IllegalArgumentException | DateTimeException unreadable) {
      return Optional.empty();
    }
  }

  private static Schedule read(ServiceSpec spec) {
    return new Schedule(
        spec.label(LABEL).orElseThrow().strip(),
        ZoneId.of(spec.label(ZONE_LABEL).orElse("UTC")),
        false);
  }

  /** Validates the labels. A schedule that is never due is invalid. */
  public static Optional<SpecFault> validate(ServiceSpec spec) {
    if (!isSetOn(spec)) {
      return SpecFaults.malformedIf(
          spec.label(LABEL).isPresent(),
          LABEL + " is for jobs (expected: --mode replicated-job or global-job)");
    }
    try {
      return read(spec).nextAfter(ANY_TIME).isPresent()
          ? Optional.empty()
          : invalid(spec, LABEL, "is never due (expected: a date and a time that exist)");
    } catch (DateTimeException unknown) {
      return invalid(spec, ZONE_LABEL, "is unknown (expected: a time zone, such as Europe/Berlin)");
    } catch (IllegalArgumentException invalid) {
      return invalid(spec, LABEL, String.valueOf(invalid.getMessage()));
    }
  }

  private static Optional<SpecFault> invalid(ServiceSpec spec, String label, String problem) {
    return Optional.of(
        SpecFault.malformed(
            label + ": " + SpecFaults.quoted(spec.label(label).orElse("")) + " " + problem));
  }

  public static boolean hasSameLabels(ServiceSpec one, ServiceSpec other) {
    return one.label(LABEL).equals(other.label(LABEL))
        && one.label(ZONE_LABEL).equals(other.label(ZONE_LABEL));
  }

  /**
   * Returns the schedule as Skep 0.2.0 interpreted it. With six fields, a day must match both day
   * fields (of month and of week), as in Spring. With five, either is enough, even a step.
   */
  public Schedule withLegacyDayRule() {
    return new Schedule(text, zone, true);
  }

  /** Whether cron and Skep 0.2.0 combine the two day fields differently. */
  public boolean isAmbiguous() {
    return expressions.stream().anyMatch(CronExpression::isAmbiguous);
  }

  /** Explains how the two day fields are combined, if the author may expect something else. */
  public Optional<String> warning() {
    String rule =
        legacyDayRule
            ? "as in Skep 0.2.0, which stored it, and unlike a new schedule"
            : "as in cron" + (isAmbiguous() ? ", and unlike Skep 0.2.0" : "");
    return expressions.stream()
        .filter(each -> each.isAmbiguous() || each.matchesEitherDayField())
        .max(Comparator.comparing(CronExpression::isAmbiguous))
        .map(
            each ->
                each.matchesEitherDayField()
                    ? "on its days of the month and also on its weekdays"
                    : "only on days that match both its days of the month and its weekdays")
        .map(days -> "schedule '%s' is due %s, %s".formatted(text(), days, rule));
  }

  /** Whether the clock went back over 3 hours, which cron treats as fixing a wrong time. */
  public static boolean isClockCorrection(Instant earlierTime, Instant now) {
    return Duration.between(now, earlierTime).compareTo(CLOCK_CORRECTION_THRESHOLD) > 0;
  }

  /** Returns the cron expression, on one line. */
  public String text() {
    return text.replaceAll("\\s+", " ");
  }

  public ZoneId zone() {
    return zone;
  }

  public Optional<Instant> nextAfter(Instant time) {
    return expressions.stream()
        .flatMap(expression -> nextAfter(expression, time).stream())
        .min(Instant::compareTo);
  }

  private Optional<Instant> nextAfter(CronExpression expression, Instant time) {
    ZoneRules rules = zone.getRules();
    Instant from = time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    Instant limit = from.plus(SEARCH_LIMIT);
    while (from.isBefore(limit)) {
      ZoneOffsetTransition next = rules.nextTransition(from);
      Instant end = next == null ? limit : next.getInstant();
      Optional<Instant> due = firstBetween(expression, rules, from, end);
      if (due.isPresent()) {
        return due;
      }
      from = end;
    }
    return Optional.empty();
  }

  /** Returns the first due time in a period in which the zone's UTC offset is constant. */
  private static Optional<Instant> firstBetween(
      CronExpression expression, ZoneRules rules, Instant from, Instant end) {
    ZoneOffset offset = rules.getOffset(from);
    LocalDateTime start = LocalDateTime.ofInstant(from, offset);
    ZoneOffsetTransition lastTransition = rules.previousTransition(from.plusSeconds(1));
    if (lastTransition != null && expression.hasFixedTime()) {
      LocalDateTime beforeTransition = lastTransition.getDateTimeBefore();
      // A time that the change skipped is due at the change; a repeated one is not due again.
      if (lastTransition.isGap()
          && lastTransition.getInstant().equals(from)
          && expression.firstMatch(beforeTransition, start).isPresent()) {
        return Optional.of(from);
      }
      start = start.isBefore(beforeTransition) ? beforeTransition : start;
    }
    return expression
        .firstMatch(start, LocalDateTime.ofInstant(end, offset))
        .map(at -> at.toInstant(offset));
  }
}
