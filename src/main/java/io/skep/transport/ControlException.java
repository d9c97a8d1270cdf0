package io.skep.transport;

import io.skep.access.Denial;

/** An error response of the control port (the API between nodes). Thrown on both sides. */
public final class ControlException extends RuntimeException {
  private final int status;

  public ControlException(int status, String message) {
    super(message);
    this.status = status;
  }

  ControlException(Denial denial) {
    this(denial.status(), denial.message());
  }

  public int status() {
    return status;
  }
}
