package io.skep.ca;

import java.io.Serial;

/** Thrown when an external CA gives no valid response. A retry may succeed. */
public final class SignerUnavailable extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  public SignerUnavailable(String message) {
    super(message);
  }

  public SignerUnavailable(String message, Throwable cause) {
    super(message, cause);
  }
}
