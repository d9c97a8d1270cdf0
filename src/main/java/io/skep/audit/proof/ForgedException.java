package io.skep.audit.proof;


/** A signed file or checkpoint failed verification. The message is one line for the user. */
public final class ForgedException extends Exception {
  public ForgedException(String message) {
    super(message);
  }
}
