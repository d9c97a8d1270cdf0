package io.skep.cli.migration;

import io.skep.cli.client.CommandFailed;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;

/** Prints the progress of a migration command, and polls for conditions. */
record Progress(PrintWriter out) {
  static final Duration NO_TIMEOUT = ChronoUnit.YEARS.getDuration();

  /** A shorter wait prints no "Waiting for" line. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(2);

  private static final Duration FAST_POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration SLOW_POLL_INTERVAL = Duration.ofMillis(500);

  void print(String line) {
    out.println(line);
    out.flush();
  }

  /**
   * Polls until the supplier reports nothing pending, and prints its report whenever that changes.
   * Retries a failed call, because daemons and leaders come and go during a migration from Docker
   * Swarm. Returns what is still pending at the timeout; empty on success.
   */
  Optional<String> await(Duration timeout, Supplier<? extends Collection<String>> pending) {
    long startNanos = System.nanoTime();
    String lastPrinted = "";
    while (true) {
      String current;
      try {
        current = String.join("; ", pending.get());
      } catch (CommandFailed e) {
        current = "an answer (" + e.getMessage() + ")";
      }
      Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
      if (current.isEmpty() || waited.compareTo(timeout) > 0) {
        return Optional.of(current).filter(text -> !text.isEmpty());
      }
      boolean isLong = waited.compareTo(QUIET_PERIOD) > 0;
      if (isLong && !current.equals(lastPrinted)) {
        print("Waiting for " + current);
        lastPrinted = current;
      }
      sleep(isLong ? SLOW_POLL_INTERVAL : FAST_POLL_INTERVAL);
    }
  }

  void awaitOrFail(Duration timeout, Supplier<? extends Collection<String>> pending) {
    Optional<String> remaining = await(timeout, pending);
    if (remaining.isPresent()) {
      throw new CommandFailed(
          "gave up waiting for " + remaining.get() + ". Run this command again to go on");
    }
  }

  static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailed("interrupted");
    }
  }
}
