package io.skep.ca;

import java.io.Serial;

/** Thrown for an unusable certificate, key or request. The message contains no secrets. */
public final class PkiException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1L;

  public PkiException(String message) {
    super(message);
  }

  public PkiException(String message, Throwable cause) {
    super(message, cause);
  }
}
