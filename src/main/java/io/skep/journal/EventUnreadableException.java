package io.skep.journal;

/** Thrown when a stored event cannot be read by this version of Skep or with this key. */
public final class EventUnreadableException extends RuntimeException {
  public EventUnreadableException(String message, Throwable cause) {
    super(message, cause);
  }

  public EventUnreadableException(String message) {
    super(message);
  }
}
