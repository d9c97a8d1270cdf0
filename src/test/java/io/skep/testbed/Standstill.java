package io.skep.testbed;

import java.util.List;

/** Pauses processes: their connections stay open, but they do not respond. */
public final class Standstill {
  private Standstill() {}

  /** Pauses the process until {@link #end}. */
  public static void begin(ProcessHandle process) {
    signal("STOP", process);
  }

  /**
   * Resumes the process; has no effect if it was not paused. Its parent on the host, which waits
   * for it, is paused with it and must be resumed too.
   */
  public static void end(ProcessHandle process) {
    signal("CONT", process);
    process.parent().ifPresent(waiting -> signal("CONT", waiting));
  }

  private static void signal(String name, ProcessHandle process) {
    Ran.of(List.of("kill", "-" + name, "" + process.pid())).orThrow();
  }
}
