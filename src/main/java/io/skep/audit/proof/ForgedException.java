package io.skep.audit.proof;

import java.io.Serial;

/** A signed file or checkpoint failed verification. The message is one line for the user. */
public final class ForgedException extends Exception {
  @Serial private static final long serialVersionUID = 1;

  public ForgedException(String message) {
    super(message);
  }
}
