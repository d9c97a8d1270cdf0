package io.skep.journal.raft;

import io.skep.model.Rejection;
import java.io.Serial;

/** A write does not fit into a Raft entry. It was not stored, and no other write is affected. */
final class WriteTooLargeException extends RuntimeException implements Rejection {
  @Serial private static final long serialVersionUID = 1;

  WriteTooLargeException(long bytes, long most) {
    super(
        "bytes of the change: "
            + bytes
            + " (expected: at most "
            + most
            + ", the most that the journal stores at once)",
        null,
        false,
        false);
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
