package io.skep.agent.docker;

/** A plugin gave no usable response. Carries no cause, since a cause might quote a secret. */
final class PluginException extends Exception {
  /** The message continues a sentence about the plugin, as in {@code is disabled}. */
  PluginException(String message) {
    super(message);
  }

  String message() {
    return String.valueOf(getMessage());
  }
}
