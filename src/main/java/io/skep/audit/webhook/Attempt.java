package io.skep.audit.webhook;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;

/**
 * The outcome of one attempt to send an event to a webhook.
 *
 * @param status the HTTP status; 0 if there was no response
 * @param retryAfter the delay from the Retry-After header; zero if there was none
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
   * Returns the delay before the next attempt. It doubles with each failure from 1 s to 5 min, is
   * at least the endpoint's Retry-After, and at most the time left for retries.
   *
   * @param failures how many attempts failed before this one
   * @param chance from 0 to 1; shortens the delay by up to half, so that senders spread out
   */
  Duration pause(int failures, Duration left, double chance) {
    long doubled = Math.min(FIRST_PAUSE_MILLIS << Math.min(failures, 16), LONGEST_PAUSE_MILLIS);
    Duration own = Duration.ofMillis((long) (doubled * (1 - chance / 2)));
    Duration wanted = own.compareTo(retryAfter) > 0 ? own : retryAfter;
    return wanted.compareTo(left) > 0 ? left : wanted;
  }
}
