package io.skep.journal;

import io.skep.model.Rejection;

/** A write does not fit into the journal. It was not stored, and no other write is affected. */
public final class WriteTooLargeException extends RuntimeException implements Rejection {
  public WriteTooLargeException(long bytes, long maxBytes) {
    this(bytes, "at most " + maxBytes + ", the most that the journal stores at once");
  }

  public WriteTooLargeException(long bytes, String expected) {
    super("bytes of the change: " + bytes + " (expected: " + expected + ")", null, false, false);
  }

  @Override
  public Code code() {
    return Code.INVALID_ARGUMENT;
  }

  @Override
  public String message() {
    return String.valueOf(getMessage());
  }
}
