package io.skep.api.access;

import io.skep.audit.proof.EventRecord;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;

/** Bearer tokens of 256 random bits. Only their fingerprints (SHA-256) are stored. */
final class Tokens {
  static final String PREFIX = "skep_";
  private static final SecureRandom RANDOM = new SecureRandom();

  private Tokens() {}

  static String create() {
    byte[] bits = new byte[32];
    RANDOM.nextBytes(bits);
    return PREFIX + HexFormat.of().formatHex(bits);
  }

  static String fingerprint(String token) {
    return EventRecord.digest(token.getBytes(StandardCharsets.UTF_8));
  }

  static String fingerprint(X509Certificate certificate) {
    try {
      return EventRecord.digest(certificate.getEncoded());
    } catch (CertificateException e) {
      throw new IllegalStateException("a parsed certificate has no encoding", e);
    }
  }
}
