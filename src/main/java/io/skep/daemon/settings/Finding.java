package io.skep.daemon.settings;

import com.typesafe.config.ConfigValue;

/**
 * A probable mistake in the settings. A finding never stops the daemon, because earlier releases
 * started with such files.
 *
 * @param text the file and line, the value, and what was expected
 * @param instead what the daemon does instead of using the value; empty if it uses the value
 */
public record Finding(String text, String instead) {
  static Finding warning(ConfigValue at, String words) {
    return error(at, words, "");
  }

  static Finding error(ConfigValue at, String words, String instead) {
    return new Finding(
        (at.origin().description() + ": " + words).replaceAll("[\\p{Cc}\\p{Cf}]", "?"), instead);
  }

  /** Whether {@code skep config check} refuses the file. */
  public boolean isError() {
    return !instead.isEmpty();
  }

  /** The text that a running daemon logs, including what it does instead. */
  public String inEffect() {
    return isError() ? text + "; " + instead : text;
  }
}
