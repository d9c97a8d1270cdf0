package io.skep.model.input;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a duration: {@code 1h30m}, {@code 0.1h}, {@code 2d5h}, {@code 1w}, {@code 1 hour and 30
 * minutes}, Docker's {@code About an hour}, or ISO 8601. As in Docker's output, a month has 30 days
 * and a year 365.
 */
public final class DurationText {
  /** The accepted forms, for error messages. */
  public static final String EXPECTED = "a duration such as 30m, 1h30m or 7d";

  private static final int MAX_TEXT_LENGTH = 100;
  private static final Duration MAX_DURATION = Duration.ofDays(365_000);

  /** One number and unit. Possessive, to avoid backtracking through a long number. */
  private static final Pattern PART =
      Pattern.compile("(?:(\\d++(?:\\.\\d*+)?|\\.\\d++) ?|an? )([a-zµ]++)(?:,? (?:and )?(?=.))?");

  /** The unit M is rejected, because some programs mean months by it and others minutes. */
  private static final Pattern CAPITAL_M = Pattern.compile("\\d ?M(?![A-Za-z])");

  private DurationText() {}

  /** Returns the duration; empty if the text is invalid, has no unit, or exceeds 1,000 years. */
  public static Optional<Duration> parse(String text) {
    String given = text.strip().replaceAll("\\s+", " ");
    if (given.length() > MAX_TEXT_LENGTH) {
      return Optional.empty();
    }
    Optional<Duration> parsed =
        given.matches("[Pp][0-9Tt].*") ? parseIso(given) : parseWithUnits(given);
    return parsed.filter(length -> !length.isNegative() && length.compareTo(MAX_DURATION) <= 0);
  }

  private static Optional<Duration> parseIso(String text) {
    try {
      return Optional.of(Duration.parse(text));
    } catch (DateTimeParseException unreadable) {
      return Optional.empty();
    }
  }

  private static Optional<Duration> parseWithUnits(String given) {
    if (CAPITAL_M.matcher(given).find()) {
      return Optional.empty();
    }
    String text = given.toLowerCase(Locale.ROOT).replaceFirst("^(about|less than) ", "");
    Matcher part = PART.matcher(text);
    BigDecimal seconds = BigDecimal.ZERO;
    int end = 0;
    while (part.region(end, text.length()).lookingAt()) {
      Optional<BigDecimal> unit = secondsPerUnit(part.group(2));
      if (unit.isEmpty()) {
        return Optional.empty();
      }
      BigDecimal count = part.group(1) == null ? BigDecimal.ONE : new BigDecimal(part.group(1));
      seconds = seconds.add(count.multiply(unit.get()));
      end = part.end();
    }
    boolean fits = seconds.compareTo(BigDecimal.valueOf(MAX_DURATION.toSeconds())) <= 0;
    return end > 0 && end == text.length() && fits ? Optional.of(of(seconds)) : Optional.empty();
  }

  /** Converts a number of seconds that fits into a long; drops what is below a nanosecond. */
  static Duration of(BigDecimal seconds) {
    return Duration.ofSeconds(
        seconds.longValue(), seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue());
  }

  private static Optional<BigDecimal> secondsPerUnit(String word) {
    String seconds =
        switch (word) {
          case "ns" -> "0.000000001";
          case "us", "µs" -> "0.000001";
          case "ms", "millisecond", "milliseconds" -> "0.001";
          case "s", "sec", "secs", "second", "seconds" -> "1";
          case "m", "min", "mins", "minute", "minutes" -> "60";
          case "h", "hr", "hrs", "hour", "hours" -> "3600";
          case "d", "day", "days" -> "86400";
          case "w", "week", "weeks" -> "604800";
          case "mo", "month", "months" -> "2592000";
          case "y", "year", "years" -> "31536000";
          default -> "";
        };
    return seconds.isEmpty() ? Optional.empty() : Optional.of(new BigDecimal(seconds));
  }
}
