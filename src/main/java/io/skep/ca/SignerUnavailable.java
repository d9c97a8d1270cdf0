package io.skep.ca;

/** Thrown when an external CA gives no valid response. A retry may succeed. */
public final class SignerUnavailable extends RuntimeException {
  public SignerUnavailable(String message) {
    super(message);
  }

  public SignerUnavailable(String message, Throwable cause) {
    super(message, cause);
  }
}
