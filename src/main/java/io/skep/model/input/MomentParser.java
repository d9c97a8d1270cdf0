package io.skep.model.input;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a point in a swarm's history, for the CLI and the API: an event index, epoch seconds, a
 * {@linkplain DurationText duration} before now, or a {@linkplain CalendarText date or time}.
 */
public record MomentParser(Instant now, ZoneId zone) { // the zone is for times that specify none
  /** The accepted forms, for error messages. */
  public static final String EXPECTED =
      "the index of an event, a time such as 2026-01-31T10:00:00Z or 'yesterday 14:00', a duration"
          + " such as 1h30m, or seconds since 1970";

  /** Smaller integers are event indexes, not times: no swarm predates September 2001. */
  private static final long MIN_EPOCH_SECOND = 1_000_000_000L;

  /** Numbers from here on (the year 33658) are read as milli-, micro- or nanoseconds. */
  private static final BigDecimal MAX_EPOCH_SECOND = new BigDecimal("1e12");

  private static final int MAX_TEXT_LENGTH = 120;
  private static final Duration HALF_A_DAY = Duration.ofHours(12);
  private static final Pattern INDEX = Pattern.compile("(?:event[: ]|#)(\\d{1,18})");
  private static final Pattern NUMBER = Pattern.compile("(@?)(\\d{1,19})(\\.\\d{1,9})?");

  /** Returns empty for invalid text. A time of day means its most recent occurrence. */
  public Optional<When> parse(String text) {
    return parse(text, now);
  }

  /** Like {@link #parse}, for the end of a period: a time of day may be up to 12 hours ahead. */
  public Optional<When> parseEnd(String text) {
    return parse(text, now.plus(HALF_A_DAY));
  }

  private Optional<When> parse(String given, Instant latest) {
    String text = given.strip().replaceAll("\\s+", " ");
    if (text.length() > MAX_TEXT_LENGTH) {
      return Optional.empty();
    }
    String lower = text.toLowerCase(Locale.ROOT);
    Matcher index = INDEX.matcher(lower);
    if (index.matches()) {
      return Optional.of(new When.Event(Long.parseLong(index.group(1))));
    }
    Matcher number = NUMBER.matcher(text);
    if (number.matches()) {
      return Optional.of(number(number));
    }
    if (lower.equals("now")) {
      return Optional.of(When.Time.exactly(now));
    }
    return DurationText.parse(text.replaceFirst("^-|(?i: ago)$", ""))
        .<When>map(ago -> When.Time.exactly(now.minus(ago)))
        .or(() -> new CalendarText(now, latest, zone).parse(text));
  }

  private static When number(Matcher number) {
    BigDecimal value = new BigDecimal(number.group().substring(number.end(1)));
    boolean isBare = number.group(1).isEmpty() && number.group(3) == null;
    if (isBare && value.compareTo(BigDecimal.valueOf(MIN_EPOCH_SECOND)) < 0) {
      return new When.Event(value.longValue());
    }
    while (value.compareTo(MAX_EPOCH_SECOND) >= 0) {
      value = value.movePointLeft(3);
    }
    return When.Time.exactly(Instant.EPOCH.plus(DurationText.of(value)));
  }
}
