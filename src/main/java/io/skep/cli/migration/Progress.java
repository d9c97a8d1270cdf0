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
  static final Duration NO_LIMIT = ChronoUnit.YEARS.getDuration();

  /** A shorter wait prints no "Waiting for" line. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

  void say(String line) {
    out.println(line);
    out.flush();
  }

  /**
   * Polls until the supplier reports nothing pending, and prints its report whenever that changes.
   * A failed call is retried, because daemons and leaders come and go during a migration.
   *
   * @return what is still pending at the timeout; empty on success
   */
  Optional<String> await(Duration limit, Supplier<? extends Collection<String>> lacking) {
    long began = System.nanoTime();
    String said = "";
    while (true) {
      String now;
      try {
        now = String.join("; ", lacking.get());
      } catch (CommandFailed e) {
        now = "an answer (" + e.getMessage() + ")";
      }
      Duration waited = Duration.ofNanos(System.nanoTime() - began);
      if (now.isEmpty() || waited.compareTo(limit) > 0) {
        return Optional.of(now).filter(text -> !text.isEmpty());
      }
      boolean isLong = waited.compareTo(QUIET) > 0;
      if (isLong && !now.equals(said)) {
        say("Waiting for " + now);
        said = now;
      }
      pause(isLong ? LONGEST_PAUSE : SHORTEST_PAUSE);
    }
  }

  /** Like {@link #await}, but fails at the timeout. */
  void require(Duration limit, Supplier<? extends Collection<String>> lacking) {
    Optional<String> left = await(limit, lacking);
    if (left.isPresent()) {
      throw new CommandFailed(
          "gave up waiting for " + left.get() + ". Run this command again to go on");
    }
  }

  static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailed("interrupted");
    }
  }
}
