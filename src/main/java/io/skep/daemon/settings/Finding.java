package io.skep.daemon.settings;

import com.typesafe.config.ConfigValue;

/**
 * A probable mistake in the settings. A finding never stops the daemon, because earlier releases
 * started with such files.
 *
 * @param text the file and line, the value, and what was expected
 * @param fallback what the daemon does instead of using the value; empty if it uses the value
 */
public record Finding(String text, String fallback) {
  static Finding warning(ConfigValue value, String message) {
    return error(value, message, "");
  }

  static Finding error(ConfigValue value, String message, String fallback) {
    return new Finding(
        (value.origin().description() + ": " + message).replaceAll("[\\p{Cc}\\p{Cf}]", "?"),
        fallback);
  }

  /** Whether {@code skep config check} refuses the file. */
  public boolean isError() {
    return !fallback.isEmpty();
  }

  public String textWithFallback() {
    return isError() ? text + "; " + fallback : text;
  }
}
