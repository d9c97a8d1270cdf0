package io.skep.cli.client;

import java.io.IOException;

/** A command was refused or failed. The message is a single line for the user. */
public final class CommandFailed extends RuntimeException {
  /** The HTTP status of the response, 0 if there was none. */
  private final int status;

  public CommandFailed(String message) {
    this(message, 0);
  }

  public CommandFailed(String message, int status) {
    super(message.lines().findFirst().orElse("failed"));
    this.status = status;
  }

  public int status() {
    return status;
  }

  /** Describes a failure: its message, preceded by the class name if it is a subclass. */
  public static String reason(IOException failure) {
    return failure.getClass() == IOException.class
        ? String.valueOf(failure.getMessage())
        : failure.toString();
  }
}
