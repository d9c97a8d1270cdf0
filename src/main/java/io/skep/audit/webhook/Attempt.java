package io.skep.audit.webhook;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;

/**
 * The outcome of one attempt to send an event.
 *
 * @param status the HTTP status; 0 if there was no response
 * @param retryAfter how long the endpoint wants to be left alone; zero if it did not say so
 * @param reason what happened, for users
 */
record Attempt(int status, Duration retryAfter, String reason) {
  private static final int GONE = 410;
  private static final long FIRST_PAUSE_MILLIS = 1_000;
  private static final long LONGEST_PAUSE_MILLIS = 300_000;

  static Attempt answered(int status, String retryAfter, Instant now) {
    return new Attempt(status, pause(retryAfter, now), "the endpoint answered " + status);
  }

  static Attempt failed(String reason) {
    return new Attempt(0, Duration.ZERO, reason);
  }

  boolean isDelivered() {
    return status >= 200 && status < 300;
  }

  /** Whether the endpoint wants no more events. */
  boolean isGone() {
    return status == GONE;
  }

  /** Reads the header {@code Retry-After}: a number of seconds or a date. */
  private static Duration pause(String header, Instant now) {
    if (header.matches("\\d{1,9}")) {
      return Duration.ofSeconds(Long.parseLong(header));
    }
    try {
      Instant then = ZonedDateTime.parse(header, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
      return then.isAfter(now) ? Duration.between(now, then) : Duration.ZERO;
    } catch (DateTimeParseException noDate) {
      return Duration.ZERO;
    }
  }

  /**
   * Returns how long to wait before the next attempt: twice as long each time, from 1 s to 5 min,
   * but not shorter than the endpoint asked for, and not longer than what is left.
   *
   * @param failures how many attempts failed before this one
   * @param left how long the event is still sent again
   * @param chance from 0 to 1; takes off up to half, so that not all senders come back at once
   */
  Duration pause(int failures, Duration left, double chance) {
    long doubled = Math.min(FIRST_PAUSE_MILLIS << Math.min(failures, 16), LONGEST_PAUSE_MILLIS);
    Duration own = Duration.ofMillis((long) (doubled * (1 - chance / 2)));
    Duration wanted = own.compareTo(retryAfter) > 0 ? own : retryAfter;
    return wanted.compareTo(left) > 0 ? left : wanted;
  }
}
