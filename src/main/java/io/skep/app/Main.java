package io.skep.app;

import io.skep.daemon.DaemonMain;

/** Starts the daemon under the main class name that service files for Skep 0.1.0 still use. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    DaemonMain.main(arguments);
  }
}
