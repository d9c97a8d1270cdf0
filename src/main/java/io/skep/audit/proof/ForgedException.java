package io.skep.audit.proof;

import java.io.Serial;

/** Something is not what was signed. The message says what, in one line for the user. */
public final class ForgedException extends Exception {
  @Serial private static final long serialVersionUID = 1;

  /** Creates the exception with what is wrong. */
  public ForgedException(String message) {
    super(message);
  }
}
