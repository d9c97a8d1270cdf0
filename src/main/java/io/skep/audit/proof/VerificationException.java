package io.skep.audit.proof;

/** A signed file or checkpoint failed verification. The message is one line for the user. */
public final class VerificationException extends Exception {
  public VerificationException(String message) {
    super(message);
  }
}
