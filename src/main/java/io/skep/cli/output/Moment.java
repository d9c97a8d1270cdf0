package io.skep.cli.output;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Pattern;

/** Formats the daemon's UTC timestamps for display: in the local time zone, to the second. */
public final class Moment {
  private static final DateTimeFormatter WHOLE =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);
  private static final DateTimeFormatter OF_TODAY =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

  /** A timestamp after a preposition, except as the argument of an option or {@code skep at}. */
  private static final Pattern IN_SENTENCE =
      Pattern.compile(
          "(?<!skep)( (?:at|until|since|from|before) )(\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z)");

  private Moment() {}

  /** Replaces the UTC timestamps in a message from the daemon with local times. */
  public static String inSentence(String sentence) {
    return inSentence(sentence, Instant.now(), ZoneId.systemDefault());
  }

  static String inSentence(String sentence, Instant now, ZoneId zone) {
    return IN_SENTENCE
        .matcher(sentence)
        .replaceAll(found -> found.group(1) + brief(found.group(2), now, zone));
  }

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
