package io.skep.leader;

import io.skep.model.display.PlainText;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks the health of one control loop (duty) of the leader for one term. Thread-safe. */
public final class DutyReport {
  /** This many failures, each within {@link #QUIET} of the last, mark a duty as failing. */
  private static final int REPEATED = 3;

  /** Longer than the maximum restart backoff plus the longest interval of any duty. */
  private static final Duration QUIET = Duration.ofMinutes(1);

  private static final int LONGEST = 500;

  private final String name;
  private final InstantSource clock;
  private long failures;
  private long inARow;
  private Instant failedAt = Instant.EPOCH;
  private @Nullable String failure;
  private @Nullable String awaited;

  DutyReport(String name, InstantSource clock) {
    this.name = name;
    this.clock = clock;
  }

  /** Records a failure, after which the duty's work is restarted. */
  synchronized void failed(Throwable why) {
    Instant now = clock.instant();
    inARow = isRecent(now) ? inARow + 1 : 1;
    failures++;
    failedAt = now;
    failure = "last failed at " + now.truncatedTo(ChronoUnit.SECONDS) + ": " + line(why.toString());
  }

  /** Records what the duty is waiting for; empty when it can proceed again. */
  synchronized void waits(Optional<String> why) {
    awaited = why.map(DutyReport::line).orElse(null);
  }

  synchronized DutyStatus status() {
    if (inARow >= REPEATED && isRecent(clock.instant())) {
      return new DutyStatus(name, DutyStatus.FAILING, failures, failure);
    }
    return awaited == null
        ? new DutyStatus(name, DutyStatus.RUNNING, failures, failure)
        : new DutyStatus(name, DutyStatus.WAITING, failures, awaited);
  }

  private boolean isRecent(Instant now) {
    return Duration.between(failedAt, now).abs().compareTo(QUIET) < 0;
  }

  /** Strips control characters and truncates, because untrusted text ends up in terminals. */
  private static String line(String text) {
    return PlainText.shortened(text.replaceAll("[\\p{Cc}\\p{Cf}]+", " "), LONGEST + 1);
  }
}
