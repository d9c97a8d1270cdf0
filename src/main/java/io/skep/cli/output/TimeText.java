package io.skep.cli.output;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Pattern;

/** Formats the Skep daemon's UTC timestamps for display: in the local time zone, to the second. */
public final class TimeText {
  private static final DateTimeFormatter DATE_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
  private static final DateTimeFormatter TIME_ONLY =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

  /** A timestamp after a preposition, except as the argument of an option or {@code skep at}. */
  private static final Pattern EMBEDDED_TIME =
      Pattern.compile(
          "(?<!skep)( (?:at|until|since|from|before) )(\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z)");

  private TimeText() {}

  /** Replaces the UTC timestamps in a message from the daemon with local times. */
  public static String localizeTimes(String sentence) {
    return localizeTimes(sentence, Instant.now(), ZoneId.systemDefault());
  }

  static String localizeTimes(String sentence, Instant now, ZoneId zone) {
    return EMBEDDED_TIME
        .matcher(sentence)
        .replaceAll(found -> found.group(1) + brief(found.group(2), now, zone));
  }

  /** Returns date and time; text that is not a time is returned unchanged. */
  public static String dateTime(String time) {
    return format(time, DATE_TIME, ZoneId.systemDefault());
  }

  /** Returns only the time if it is today, else date and time. */
  public static String brief(String time, Instant now, ZoneId zone) {
    String today = now.atZone(zone).toLocalDate().toString();
    return format(time, DATE_TIME, zone).startsWith(today)
        ? format(time, TIME_ONLY, zone)
        : format(time, DATE_TIME, zone);
  }

  private static String format(String time, DateTimeFormatter formatter, ZoneId zone) {
    try {
      return ZonedDateTime.ofInstant(Instant.parse(time), zone).format(formatter);
    } catch (DateTimeException e) {
      return time;
    }
  }
}
