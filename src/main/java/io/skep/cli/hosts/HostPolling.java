package io.skep.cli.hosts;

import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Polling;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;

/** Polls for conditions on hosts, and runs work on several hosts in parallel. */
final class HostPolling {
  private static final int MAX_PARALLEL_HOSTS = 10;

  private HostPolling() {}

  /** Polls until {@code problem} returns ""; on timeout, returns the last problem instead. */
  static String pollUntilResolved(Duration timeout, Supplier<String> problem) {
    long deadline = System.nanoTime() + timeout.toNanos();
    String current = problem.get();
    while (!current.isEmpty() && System.nanoTime() - deadline < 0) {
      pause(Duration.ofSeconds(1));
      current = problem.get();
    }
    return current;
  }

  /** Like {@link #pollUntilResolved}, but throws {@link CommandFailed} on timeout. */
  static void pollOrFail(Duration timeout, Supplier<String> problem) {
    String current = pollUntilResolved(timeout, problem);
    if (!current.isEmpty()) {
      throw new CommandFailed("after " + timeout.toSeconds() + " s, " + current);
    }
  }

  static void pause(Duration time) {
    try {
      for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; ) {
        Polling.pause(); // sleeps for one poll interval
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailed("interrupted");
    }
  }

  /** Runs the work for all hosts in parallel, waits for all, then reports every failure. */
  static <H, T> List<T> inParallel(List<H> hosts, Function<H, T> work) {
    List<CompletableFuture<T>> all;
    try (ExecutorService threads = Executors.newFixedThreadPool(MAX_PARALLEL_HOSTS)) {
      all =
          hosts.stream()
              .map(host -> CompletableFuture.supplyAsync(() -> work.apply(host), threads))
              .toList();
    }
    List<String> failures =
        all.stream()
            .filter(CompletableFuture::isCompletedExceptionally)
            .map(CompletableFuture::exceptionNow)
            .filter(CommandFailed.class::isInstance)
            .map(Throwable::getMessage)
            .toList();
    if (!failures.isEmpty()) {
      throw new CommandFailed(String.join("; ", failures));
    }
    return all.stream().map(CompletableFuture::join).toList();
  }
}
