package io.skep.audit.webhook;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The secret with which webhook messages are signed, as in Standard Webhooks 1.0. */
public final class SigningKey {
  private static final String PREFIX = "whsec_";
  private static final int MIN_KEY_BYTES = 24;
  private static final int MAX_KEY_BYTES = 64;
  private static final String HMAC = "HmacSHA256";

  private final byte[] bytes;

  private SigningKey(byte[] bytes) {
    this.bytes = bytes;
  }

  public static SigningKey generate(SecureRandom random) {
    byte[] bytes = new byte[MIN_KEY_BYTES];
    random.nextBytes(bytes);
    return new SigningKey(bytes);
  }

  /** Parses {@code whsec_} followed by base64, or throws IllegalArgumentException. */
  public static SigningKey parse(String text) {
    byte[] bytes = text.startsWith(PREFIX) ? decoded(text.substring(PREFIX.length())) : new byte[0];
    if (bytes.length < MIN_KEY_BYTES || bytes.length > MAX_KEY_BYTES) {
      throw new IllegalArgumentException(
          "secret: (expected: %s, followed by %d to %d bytes in base64)"
              .formatted(PREFIX, MIN_KEY_BYTES, MAX_KEY_BYTES));
    }
    return new SigningKey(bytes);
  }

  private static byte[] decoded(String base64) {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException malformed) {
      return new byte[0];
    }
  }

  public String text() {
    return PREFIX + Base64.getEncoder().encodeToString(bytes);
  }

  /** Returns the {@code webhook-signature} header. The ID must not contain a period. */
  String sign(String messageId, long sentEpochSeconds, byte[] body) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(bytes, HMAC));
      mac.update((messageId + "." + sentEpochSeconds + ".").getBytes(StandardCharsets.UTF_8));
      return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(body));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HmacSHA256 is not available in this JDK", e);
    }
  }

  @Override
  public String toString() {
    return PREFIX + "...";
  }
}
