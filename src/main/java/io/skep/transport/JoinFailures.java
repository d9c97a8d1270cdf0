package io.skep.transport;

import io.skep.ca.PkiException;
import java.security.cert.CertificateException;
import org.jspecify.annotations.Nullable;

/** Decides which failures of a join are retried, and translates the others to error responses. */
final class JoinFailures {
  private static final int UNAVAILABLE = 503;

  private JoinFailures() {}

  /** Whether a retry may succeed. Refusals and untrusted certificates are final. */
  static boolean mayPass(Throwable cause) {
    return switch (cause) {
      case ControlException refused -> refused.status() == UNAVAILABLE;
      case PkiException bad -> false;
      default -> certificate(cause) == null;
    };
  }

  /** Returns the failure's message, or a default for a timeout, which has none. */
  static String words(Throwable cause) {
    String message = cause.getMessage();
    return message != null ? message : "no answer in time";
  }

  static ControlException told(Throwable cause) {
    if (cause instanceof ControlException refused) {
      return refused;
    }
    Throwable certificate = certificate(cause);
    Throwable said = certificate == null ? cause : certificate;
    return new ControlException(500, String.valueOf(said.getMessage()));
  }

  private static @Nullable Throwable certificate(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return cause;
      }
    }
    return null;
  }
}
