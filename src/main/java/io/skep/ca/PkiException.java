package io.skep.ca;

/** Thrown for an unusable certificate, key or request. The message contains no secrets. */
public final class PkiException extends RuntimeException {
  public PkiException(String message) {
    super(message);
  }

  public PkiException(String message, Throwable cause) {
    super(message, cause);
  }
}
