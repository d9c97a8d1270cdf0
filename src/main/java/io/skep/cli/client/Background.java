package io.skep.cli.client;

/** Runs work beside a command. */
public final class Background {
  private Background() {}

  /**
   * Starts a thread that does not keep the command from ending. It is no virtual thread, because
   * the JVM's exit would wait 300 ms for the poller that serves the sockets of virtual threads.
   */
  public static void start(Runnable work) {
    Thread.ofPlatform().daemon().start(work);
  }
}
