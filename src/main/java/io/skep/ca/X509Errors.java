package io.skep.ca;

import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Translates Java's certificate errors to Go's x509 messages, which Docker users know. */
final class X509Errors {
  private X509Errors() {}

  /** Translates a failed validation. Unknown reasons become "signed by unknown authority". */
  static CertificateException of(CertificateException refused, X509Certificate[] chain) {
    for (Throwable cause = refused; cause != null; cause = cause.getCause()) {
      if (isExpired(cause) || isNotYetValid(cause)) {
        return new CertificateException(validityMessage(chain), refused);
      }
    }
    return new CertificateException("x509: certificate signed by unknown authority", refused);
  }

  private static boolean isExpired(Throwable cause) {
    return cause instanceof CertificateExpiredException
        || (cause instanceof CertPathValidatorException path
            && path.getReason() == BasicReason.EXPIRED);
  }

  private static boolean isNotYetValid(Throwable cause) {
    return cause instanceof CertificateNotYetValidException
        || (cause instanceof CertPathValidatorException path
            && path.getReason() == BasicReason.NOT_YET_VALID);
  }

  private static String validityMessage(X509Certificate[] chain) {
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    String message = "x509: certificate has expired or is not yet valid";
    for (X509Certificate certificate : chain) {
      Instant from = certificate.getNotBefore().toInstant();
      Instant to = certificate.getNotAfter().toInstant();
      if (now.isBefore(from)) {
        return message + ": current time " + now + " is before " + from;
      }
      if (now.isAfter(to)) {
        return message + ": current time " + now + " is after " + to;
      }
    }
    return message;
  }
}
