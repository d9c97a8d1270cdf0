package io.skep.cli.output;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats times for people: in the local time zone, to the second. */
public final class Moment {
  private static final DateTimeFormatter WHOLE =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
  private static final DateTimeFormatter OF_TODAY =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

  private Moment() {}

  /** Returns date and time; text that is not a time is returned unchanged. */
  public static String whole(String time) {
    return format(time, WHOLE, ZoneId.systemDefault());
  }

  /** Returns only the time if it is today, else date and time. */
  public static String brief(String time, Instant now, ZoneId zone) {
    String today = now.atZone(zone).toLocalDate().toString();
    return format(time, WHOLE, zone).startsWith(today)
        ? format(time, OF_TODAY, zone)
        : format(time, WHOLE, zone);
  }

  private static String format(String time, DateTimeFormatter form, ZoneId zone) {
    try {
      return ZonedDateTime.ofInstant(Instant.parse(time), zone).format(form);
    } catch (DateTimeException e) {
      return time;
    }
  }
}
