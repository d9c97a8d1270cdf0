package io.skep.app;

import io.skep.daemon.DaemonMain;

/** The main class that {@code skep command-line} of 0.1.0 printed for service files. */
public final class Main {
  private Main() {}

  /** Does the same as {@link DaemonMain#main}. */
  public static void main(String[] arguments) {
    DaemonMain.main(arguments);
  }
}
