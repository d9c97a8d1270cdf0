package io.skep.protocol;

import java.io.Serial;

/** Data is not a valid protocol frame, or is too large; the session must be closed. */
public final class FrameException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  FrameException(String message) {
    super(message);
  }

  FrameException(String message, Throwable cause) {
    super(message, cause);
  }
}
