package io.skep.leader.nodework;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Threads and time: virtual threads in the daemon, and a virtual clock in the simulation. */
public interface Workers {
  /** Runs work on a thread of its own, after a delay. */
  void start(Duration delay, Runnable work);

  /** Blocks a thread of {@link #start} until the future is done, or the timeout has passed. */
  void await(CompletableFuture<?> future, Duration timeout);

  /** Returns the time of a clock that does not jump, as {@link System#nanoTime} does. */
  long nanoTime();
}
