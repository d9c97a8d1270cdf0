package io.skep.protocol;

/** Data is not a valid protocol frame, or is too large; the session must be closed. */
public final class FrameException extends RuntimeException {
  FrameException(String message) {
    super(message);
  }

  FrameException(String message, Throwable cause) {
    super(message, cause);
  }
}
