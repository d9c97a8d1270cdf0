package io.skep.daemon.settings;

import com.typesafe.config.ConfigValue;

/**
 * Something in the settings that is probably not what was meant. None stops a daemon, since earlier
 * releases started with such files.
 *
 * @param text the file and line, the value, and what was expected
 * @param instead what a daemon does about a value that it does not use; empty if it uses the value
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

  /** The text for a running daemon, with the consequence. */
  public String inEffect() {
    return isError() ? text + "; " + instead : text;
  }
}
