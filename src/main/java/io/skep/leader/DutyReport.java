package io.skep.leader;

import io.skep.model.display.PlainText;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects what goes wrong with one duty in one term. Thread-safe. */
public final class DutyReport {
  /** So many failures, each within {@link #QUIET} of the one before, make a duty failing. */
  private static final int REPEATED = 3;

  /** Longer than the longest back-off and the longest period of a duty together. */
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

  /** Records a failure, after which the work starts again. */
  synchronized void failed(Throwable why) {
    Instant now = clock.instant();
    inARow = isRecent(now) ? inARow + 1 : 1;
    failures++;
    failedAt = now;
    failure = "last failed at " + now.truncatedTo(ChronoUnit.SECONDS) + ": " + line(why.toString());
  }

  /** Records what the duty waits for; empty when it works again. */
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

  /** The text may come from a registry or a user, and goes to terminals. */
  private static String line(String text) {
    return PlainText.shortened(text.replaceAll("[\\p{Cc}\\p{Cf}]+", " "), LONGEST + 1);
  }
}
