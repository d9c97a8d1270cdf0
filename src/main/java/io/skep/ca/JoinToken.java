package io.skep.ca;

import io.skep.model.Sha256;
import io.skep.model.spec.node.NodeRole;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A join token in SwarmKit's format: {@code SWMTKN-1-}, the SHA-256 of the root certificate's PEM
 * in base 36 (50 digits), and 16 random bytes in base 36 (25 digits).
 */
public final class JoinToken {
  private static final int DIGEST_WIDTH = 50;
  private static final int DIGEST_BYTES = 32;
  private static final int SECRET_WIDTH = 25;
  private static final int SECRET_BYTES = 16;
  private static final int BASE = 36;
  private static final int HEX = 16;
  private static final Pattern TOKEN_PATTERN =
      Pattern.compile("SWMTKN-1-([0-9a-z]{" + DIGEST_WIDTH + "})-[0-9a-z]{" + SECRET_WIDTH + "}");

  private final String text;
  private final String digest;

  private JoinToken(String text, String digest) {
    this.text = text;
    this.digest = digest;
  }

  public static String create(String rootCertificate, SecureRandom random) {
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return "SWMTKN-1-"
        + base36(Sha256.of(rootCertificate), DIGEST_WIDTH)
        + "-"
        + base36(secret, SECRET_WIDTH);
  }

  public static Optional<JoinToken> parse(String text) {
    Matcher matcher = TOKEN_PATTERN.matcher(text.trim());
    if (!matcher.matches()) {
      return Optional.empty();
    }
    BigInteger digest = new BigInteger(matcher.group(1), BASE);
    return digest.bitLength() > DIGEST_BYTES * Byte.SIZE
        ? Optional.empty()
        : Optional.of(new JoinToken(matcher.group(), hex(digest)));
  }

  /**
   * Returns the role whose token equals the presented one; empty if neither does. Always compares
   * with both tokens, in constant time, so that the duration reveals nothing.
   */
  public static Optional<NodeRole> roleOf(
      String presented, String workerToken, String managerToken) {
    boolean isWorker = constantTimeEquals(presented, workerToken);
    boolean isManager = constantTimeEquals(presented, managerToken);
    if (isManager) {
      return Optional.of(NodeRole.MANAGER);
    }
    return isWorker ? Optional.of(NodeRole.WORKER) : Optional.empty();
  }

  /** Compares two secrets in a time that depends on their lengths only. */
  public static boolean constantTimeEquals(String one, String other) {
    return MessageDigest.isEqual(
        one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }

  /** A hash of a token, which can be stored or logged without revealing the token. */
  public static String fingerprint(String token) {
    return HexFormat.of().formatHex(Sha256.of(token));
  }

  /** The complete token; a secret. */
  public String text() {
    return text;
  }

  /** The expected SHA-256 of the swarm's root certificate, in hex. */
  public String expectedDigest() {
    return digest;
  }

  /** Whether the token was created for this root certificate (PEM). */
  public boolean matchesRoot(String rootCertificate) {
    return constantTimeEquals(digest, HexFormat.of().formatHex(Sha256.of(rootCertificate)));
  }

  private static String hex(BigInteger digest) {
    String digits = digest.toString(HEX);
    return "0".repeat(2 * DIGEST_BYTES - digits.length()) + digits;
  }

  private static String base36(byte[] bytes, int width) {
    String digits = new BigInteger(1, bytes).toString(BASE);
    return "0".repeat(width - digits.length()) + digits;
  }

  @Override
  public String toString() {
    return "<join token for root " + digest + ">";
  }
}
