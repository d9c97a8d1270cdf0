package io.skep.model;

import java.util.concurrent.CompletionException;

/** Unwraps the exceptions of asynchronous work. */
public final class Failures {
  private Failures() {}

  /** Returns the failure without the {@link CompletionException}s that stages wrap it in. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
  }
}
