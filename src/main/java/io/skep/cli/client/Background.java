package io.skep.cli.client;

/** Runs background work for a CLI command. */
public final class Background {
  private Background() {}

  /**
   * Starts a daemon thread. It is a platform thread, because with virtual threads the JVM's exit
   * would wait 300 ms for their socket poller.
   */
  public static void start(Runnable work) {
    Thread.ofPlatform().daemon().start(work);
  }
}
