package io.skep.transport;

import io.skep.ca.PkiException;
import java.security.cert.CertificateException;
import org.jspecify.annotations.Nullable;

/** Decides which failures to join a swarm are retried, and turns the others into responses. */
final class JoinFailures {
  private static final int UNAVAILABLE = 503;

  private JoinFailures() {}

  /** Whether a retry may succeed. Refusals and untrusted certificates are final. */
  static boolean isRetryable(Throwable cause) {
    return switch (cause) {
      case ControlException refused -> refused.status() == UNAVAILABLE;
      case PkiException bad -> false;
      default -> certificateError(cause) == null;
    };
  }

  static String describe(Throwable cause) {
    String message = cause.getMessage();
    return message != null ? message : "no answer in time";
  }

  static ControlException toControlException(Throwable cause) {
    if (cause instanceof ControlException refused) {
      return refused;
    }
    Throwable certificateError = certificateError(cause);
    Throwable reported = certificateError == null ? cause : certificateError;
    return new ControlException(500, String.valueOf(reported.getMessage()));
  }

  private static @Nullable Throwable certificateError(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return cause;
      }
    }
    return null;
  }
}
