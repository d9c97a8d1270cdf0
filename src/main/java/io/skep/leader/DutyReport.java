package io.skep.leader;

import io.skep.model.display.PlainText;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks the health of one of the leader's control loops ("duties") in one term. Thread-safe. */
public final class DutyReport {
  /** This many failures, each within the window of the previous one, mark a duty as failing. */
  private static final int FAILURE_THRESHOLD = 3;

  /** Longer than the maximum restart backoff plus the longest interval of any duty. */
  private static final Duration FAILURE_WINDOW = Duration.ofMinutes(1);

  private static final int MAX_DETAIL_LENGTH = 500;

  private final String name;
  private final InstantSource clock;
  private long failures;
  private long consecutiveFailures;
  private Instant failedAt = Instant.EPOCH;
  private @Nullable String lastFailure;
  private @Nullable String waitReason;

  DutyReport(String name, InstantSource clock) {
    this.name = name;
    this.clock = clock;
  }

  /** Records a failure, after which the duty's work is restarted. */
  synchronized void recordFailure(Throwable cause) {
    Instant now = clock.instant();
    consecutiveFailures = isRecent(now) ? consecutiveFailures + 1 : 1;
    failures++;
    failedAt = now;
    lastFailure =
        "last failed at " + now.truncatedTo(ChronoUnit.SECONDS) + ": " + sanitize(cause.toString());
  }

  /** Records what the duty is waiting for; empty when it can proceed again. */
  synchronized void setWaiting(Optional<String> reason) {
    waitReason = reason.map(DutyReport::sanitize).orElse(null);
  }

  synchronized DutyStatus status() {
    if (consecutiveFailures >= FAILURE_THRESHOLD && isRecent(clock.instant())) {
      return new DutyStatus(name, DutyStatus.FAILING, failures, lastFailure);
    }
    return waitReason == null
        ? new DutyStatus(name, DutyStatus.RUNNING, failures, lastFailure)
        : new DutyStatus(name, DutyStatus.WAITING, failures, waitReason);
  }

  private boolean isRecent(Instant now) {
    return Duration.between(failedAt, now).abs().compareTo(FAILURE_WINDOW) < 0;
  }

  /** Strips control characters and truncates, because untrusted text ends up in terminals. */
  private static String sanitize(String text) {
    return PlainText.shortened(text.replaceAll("[\\p{Cc}\\p{Cf}]+", " "), MAX_DETAIL_LENGTH + 1);
  }
}
