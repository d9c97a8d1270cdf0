package io.skep.ca;

import io.skep.model.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;

/** Checks that a private key and a public key match. */
final class KeyPairs {
  private static final byte[] PROBE = "skep".getBytes(StandardCharsets.US_ASCII);

  /** Hash of the last pair that matched, cached because each join checks the same pairs again. */
  private static volatile byte[] lastMatch = new byte[0];

  private KeyPairs() {}

  /** Signs with one key and verifies with the other; throws {@link PkiException} on a mismatch. */
  static void requireMatch(PublicKey publicKey, PrivateKey key) {
    MessageDigest digest = Sha256.newDigest();
    digest.update(publicKey.getEncoded());
    byte[] pair = digest.digest(key.getEncoded());
    if (MessageDigest.isEqual(pair, lastMatch)) {
      return;
    }
    try {
      Signature signature = Signature.getInstance(algorithm(key));
      signature.initSign(key);
      signature.update(PROBE);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(PROBE);
      if (signature.verify(signed)) {
        lastMatch = pair;
        return;
      }
    } catch (GeneralSecurityException e) {
      throw new PkiException("certificate and key have different algorithms", e);
    }
    throw new PkiException("certificate key mismatch");
  }

  /** The signature algorithm for this key. Operators may provide an RSA root. */
  static String algorithm(Key key) {
    return switch (key.getAlgorithm()) {
      case "EC", "ECDSA" -> "SHA256withECDSA";
      case "RSA" -> "SHA256withRSA";
      default -> throw new PkiException("a key of " + key.getAlgorithm() + " (expected: EC, RSA)");
    };
  }
}
