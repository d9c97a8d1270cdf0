package io.skep.leader.nodework;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Threads and time for the leader's background jobs: real in the daemon, simulated in tests. */
public interface Workers {
  /** Runs the work on its own thread, after the delay. */
  void start(Duration delay, Runnable work);

  /** Blocks a thread started by {@link #start} until the future completes or time runs out. */
  void await(CompletableFuture<?> future, Duration timeout);

  /** Returns the time of a monotonic clock, like {@link System#nanoTime}. */
  long nanoTime();
}
