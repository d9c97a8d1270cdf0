package io.skep.audit.webhook;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;

/**
 * The outcome of one attempt to send an event to a webhook: the HTTP status (0 without a response),
 * the Retry-After header's delay (zero without one), and what happened, for users.
 */
record Attempt(int status, Duration retryAfter, String reason) {
  private static final int HTTP_GONE = 410;
  private static final long INITIAL_BACKOFF_MILLIS = 1_000;
  private static final long MAX_BACKOFF_MILLIS = 300_000;

  static Attempt ofResponse(int status, String retryAfter, Instant now) {
    return new Attempt(status, parseRetryAfter(retryAfter, now), "the endpoint answered " + status);
  }

  static Attempt failed(String reason) {
    return new Attempt(0, Duration.ZERO, reason);
  }

  boolean isDelivered() {
    return status >= 200 && status < 300;
  }

  /** Whether the endpoint wants no more events. */
  boolean isHttpGone() {
    return status == HTTP_GONE;
  }

  private static Duration parseRetryAfter(String header, Instant now) {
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
   * Returns the delay before the next attempt. It doubles with each earlier failure from 1 s to 5
   * min, is at least the endpoint's Retry-After, and at most the time left for retries. The jitter,
   * from 0 to 1, shortens it by up to half, so that senders spread out.
   */
  Duration retryDelay(int failures, Duration timeLeft, double jitter) {
    long doubled = Math.min(INITIAL_BACKOFF_MILLIS << Math.min(failures, 16), MAX_BACKOFF_MILLIS);
    Duration backoff = Duration.ofMillis((long) (doubled * (1 - jitter / 2)));
    Duration delay = backoff.compareTo(retryAfter) > 0 ? backoff : retryAfter;
    return delay.compareTo(timeLeft) > 0 ? timeLeft : delay;
  }
}
