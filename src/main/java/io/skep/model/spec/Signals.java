package io.skep.model.spec;

import java.util.Locale;
import java.util.Map;

/** The Linux numbers of the signals that stop containers, or that images use as stop signal. */
public final class Signals {
  public static final int SIGKILL = 9;

  private static final Map<String, Integer> NUMBERS =
      Map.of(
          "HUP", 1, "INT", 2, "QUIT", 3, "KILL", SIGKILL, "USR1", 10, "USR2", 12, "TERM", 15,
          "WINCH", 28, "PWR", 30, "RTMIN+3", 37);

  private Signals() {}

  /** Parses a signal's name or number; 0 if it is unknown. */
  public static int number(String signal) {
    return signal.matches("\\d{1,2}")
        ? Integer.parseInt(signal)
        : NUMBERS.getOrDefault(signal.toUpperCase(Locale.ROOT).replaceFirst("^SIG", ""), 0);
  }
}
