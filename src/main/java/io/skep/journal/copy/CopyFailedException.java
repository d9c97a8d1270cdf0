package io.skep.journal.copy;

/** Thrown when a journal cannot be copied. The message is shown to the operator. */
public final class CopyFailedException extends RuntimeException {
  public CopyFailedException(String message) {
    super(message);
  }
}
