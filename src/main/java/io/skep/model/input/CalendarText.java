package io.skep.model.input;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAdjusters;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses dates, times of day and ISO weeks, each into an inclusive range of instants.
 *
 * <p>CLI tables truncate times to seconds, so {@code 2026-01-31 10:00:00} and {@code 10:00:00} mean
 * that whole second. A time with a {@code T} is exact, because a script may note such a time just
 * before a change, and later query the state without that change.
 *
 * @param latest a time without a date means today, or yesterday if it would be after this instant
 */
record CalendarText(Instant now, Instant latest, ZoneId zone) {
  private static final Duration ONE_WEEK = Duration.ofDays(7);
  private static final Pattern WEEK = Pattern.compile("(?i)(\\d{4})-?W(\\d\\d)");

  /** As in the names of backups: {@code 20260131T100000}. */
  private static final Pattern COMPACT =
      Pattern.compile("^(\\d{4})(\\d\\d)(\\d\\d)T(\\d\\d)(\\d\\d)(\\d\\d)");

  /** As {@code date} prints it: {@code Sat Jan 31 10:00:00 UTC 2026}. */
  private static final Pattern DATE_COMMAND =
      Pattern.compile("[A-Za-z]{3} (?<m>[A-Za-z]{3}) (?<d>\\d\\d?) (?<rest>.+) (?<y>\\d{4})");

  /** As in HTTP and mail: {@code Sat, 31 Jan 2026 10:00:00 GMT}. */
  private static final Pattern HTTP_DATE =
      Pattern.compile(
          "(?:[A-Za-z]{3},? )?(?<d>\\d\\d?) (?<m>[A-Za-z]{3}) (?<y>\\d{4}) (?<rest>.+)");

  private static final Pattern DATE_TIME =
      Pattern.compile(
          "(?i)(?<day>(?:[+-]\\d{4,9}|\\d{4})-\\d\\d-\\d\\d|[a-z]{3,6}day|today)?"
              + "(?:(?<between>T|,? (?:at )?|^)(?<hour>\\d\\d?)"
              + "(?::(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?)?"
              + "(?: ?(?<half>[ap]m))?)?"
              + "(?<zone>(?:[ z+-].*)?)");

  /** Go prints the zone's name after its offset. In a URL, a plus sign has become a space. */
  private static final Pattern OFFSET =
      Pattern.compile("([+-]\\d\\d(?::?\\d\\d){0,2}|\\d\\d:?\\d\\d)(?: [A-Za-z0-9+-]{1,6})?");

  Optional<When.Time> parse(String text) {
    try {
      Matcher week = WEEK.matcher(text);
      if (week.matches()) {
        return Optional.of(week(week));
      }
      Matcher match = DATE_TIME.matcher(toNumericDate(text));
      return match.matches() && hasDateOrTime(match) ? Optional.of(time(match)) : Optional.empty();
    } catch (DateTimeException unreadable) {
      return Optional.empty();
    }
  }

  /** Returns the whole week in UTC, because the statistics use UTC weeks. */
  private static When.Time week(Matcher week) {
    String monday = week.group(1) + "-W" + week.group(2) + "-1";
    Instant first =
        LocalDate.parse(monday, DateTimeFormatter.ISO_WEEK_DATE)
            .atStartOfDay(ZoneOffset.UTC)
            .toInstant();
    return new When.Time(first, first.plus(ONE_WEEK).minusNanos(1));
  }

  private static String toNumericDate(String text) {
    for (Pattern pattern : new Pattern[] {DATE_COMMAND, HTTP_DATE}) {
      Matcher match = pattern.matcher(text);
      if (match.matches()) {
        LocalDate day =
            LocalDate.of(
                Integer.parseInt(match.group("y")),
                findByPrefix(Month.values(), match.group("m")),
                Integer.parseInt(match.group("d")));
        return day + " " + match.group("rest");
      }
    }
    return COMPACT.matcher(text).replaceFirst("$1-$2-$3T$4:$5:$6");
  }

  private static <T extends Enum<T>> T findByPrefix(T[] all, String prefix) {
    return Arrays.stream(all)
        .filter(each -> each.name().startsWith(prefix.toUpperCase(Locale.ROOT)))
        .findFirst()
        .orElseThrow(() -> new DateTimeException(prefix));
  }

  private static boolean hasDateOrTime(Matcher match) {
    return match.group("day") != null
        || match.group("minute") != null
        || match.group("half") != null;
  }

  private When.Time time(Matcher match) {
    LocalTime timeOfDay = timeOfDay(match);
    ZoneId zoneId = zone(match.group("zone").strip());
    LocalDateTime local = day(match.group("day"), timeOfDay, zoneId).atTime(timeOfDay);
    ZonedDateTime time = local.atZone(zoneId);
    boolean isWholeSecond =
        match.group("second") != null
            && match.group("fraction") == null
            && !"T".equalsIgnoreCase(match.group("between"));
    // When daylight saving time ends, the same local time occurs twice; cover both.
    return isWholeSecond
        ? new When.Time(
            time.toInstant(),
            time.withLaterOffsetAtOverlap().toInstant().plusSeconds(1).minusNanos(1))
        : When.Time.exactly(time.toInstant());
  }

  private static LocalTime timeOfDay(Matcher match) {
    int hour = number(match.group("hour"));
    String amPm = match.group("half");
    if (amPm != null) {
      if (hour < 1 || hour > 12) {
        throw new DateTimeException(match.group());
      }
      hour = hour % 12 + (amPm.equalsIgnoreCase("pm") ? 12 : 0);
    }
    String fraction = match.group("fraction");
    return LocalTime.of(
        hour,
        number(match.group("minute")),
        number(match.group("second")),
        fraction == null ? 0 : number(fraction + "0".repeat(9 - fraction.length())));
  }

  private static int number(@Nullable String digits) {
    return digits == null ? 0 : Integer.parseInt(digits);
  }

  private LocalDate day(@Nullable String text, LocalTime timeOfDay, ZoneId zoneId) {
    LocalDate today = LocalDate.ofInstant(now, zoneId);
    if (text == null) {
      boolean isAhead = today.atTime(timeOfDay).atZone(zoneId).toInstant().isAfter(latest);
      return isAhead ? today.minusDays(1) : today;
    }
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "today" -> today;
      case "yesterday" -> today.minusDays(1);
      case String name when name.endsWith("day") ->
          today.with(TemporalAdjusters.previousOrSame(findByPrefix(DayOfWeek.values(), name)));
      default -> LocalDate.parse(text);
    };
  }

  private ZoneId zone(String text) {
    if (text.isEmpty()) {
      return zone;
    }
    Matcher offset = OFFSET.matcher(text);
    if (offset.matches()) {
      String digits = offset.group(1);
      return ZoneOffset.of(Character.isDigit(digits.charAt(0)) ? "+" + digits : digits);
    }
    if (text.matches("(?i)z|utc|gmt")) {
      return ZoneOffset.UTC;
    }
    return text.contains("/") ? ZoneId.of(text) : abbreviatedZone(text);
  }

  /** Resolves an abbreviation such as CET, but only of {@link #zone}, as they are not unique. */
  private ZoneId abbreviatedZone(String text) {
    DateTimeFormatter name = DateTimeFormatter.ofPattern("z", Locale.US);
    for (Month month : new Month[] {Month.JANUARY, Month.JULY}) {
      ZonedDateTime then = now.atZone(zone).with(month);
      if (name.format(then).equalsIgnoreCase(text)) {
        return then.getOffset();
      }
    }
    throw new DateTimeException(text);
  }
}
