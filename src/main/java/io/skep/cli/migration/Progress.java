package io.skep.cli.migration;

import io.skep.cli.client.CommandFailed;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;

/** Says what a step of a migration does, and waits for conditions. */
record Progress(PrintWriter out) {
  static final Duration NO_LIMIT = ChronoUnit.YEARS.getDuration();

  /** A wait that ends sooner is not worth a line. */
  private static final Duration QUIET = Duration.ofSeconds(2);

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(500);

  void say(String line) {
    out.println(line);
    out.flush();
  }

  /**
   * Waits until nothing is lacking, and says what is whenever that changes. A failed call counts as
   * a lack, since daemons and leaders come and go during a migration.
   *
   * @return what is still lacking after the limit; empty if nothing is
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

  /** The same, but fails after the limit. */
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
