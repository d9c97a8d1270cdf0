package io.skep.ca;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * The key that unlocks managers with autolock, in SwarmKit's format: {@code SWMKEY-1-} and 32 bytes
 * in base64 without padding.
 */
public final class UnlockKey {
  private static final String PREFIX = "SWMKEY-1-";
  private static final int KEY_BYTES = 32;

  private final byte[] bytes;

  private UnlockKey(byte[] bytes) {
    this.bytes = bytes;
  }

  public static UnlockKey create(SecureRandom random) {
    byte[] bytes = new byte[KEY_BYTES];
    random.nextBytes(bytes);
    return new UnlockKey(bytes);
  }

  public static Optional<UnlockKey> parse(String text) {
    if (!text.startsWith(PREFIX)) {
      return Optional.empty();
    }
    try {
      byte[] bytes = Base64.getDecoder().decode(text.substring(PREFIX.length()));
      return bytes.length == KEY_BYTES ? Optional.of(new UnlockKey(bytes)) : Optional.empty();
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
  }

  /** The key as users see it; a secret. */
  public String text() {
    return PREFIX + Base64.getEncoder().withoutPadding().encodeToString(bytes);
  }

  SecretCipher cipher() {
    return SecretCipher.of(bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UnlockKey that && MessageDigest.isEqual(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "<unlock key>";
  }
}
