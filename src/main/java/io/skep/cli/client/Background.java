package io.skep.cli.client;

/** Runs background work for a CLI command. */
public final class Background {
  private Background() {}

  /** Starts a platform daemon thread; a virtual thread's socket poller delays exit by 300 ms. */
  public static void start(Runnable work) {
    Thread.ofPlatform().daemon().start(work);
  }
}
