package io.skep.node;

/** Thrown when the daemon cannot start. The message says what is wrong and what was expected. */
public final class StartupException extends RuntimeException {
  public StartupException(String message) {
    super(message);
  }

  public StartupException(String message, Throwable cause) {
    super(message, cause);
  }
}
