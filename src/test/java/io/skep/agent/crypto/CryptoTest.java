package io.skep.agent.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** OpenSSL beside the JDK, since two nodes may have one each. */
final class CryptoTest {
  private final Random random = new Random(1);

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  @Test
  void bothHashAlike() {
    try (Sha256 fast = new Sha256.OpenSslDigest();
        Sha256 plain = new Sha256.JdkDigest()) {
      for (int length : new int[] {0, 1, 4096, 3 * Libcrypto.MAX_BYTES_PER_CALL + 5}) {
        byte[] input = bytes(length + 3);
        fast.update(input, 3, length);
        plain.update(input, 3, length);
        assertThat(fast.digest()).isEqualTo(plain.digest());
      }
    }
  }

  @Test
  void eachOpensWhatTheOtherHasSealed() {
    byte[] key = bytes(AesGcm.KEY_BYTES);
    try (AesGcm fast = new AesGcm.OpenSslCipher(key);
        AesGcm plain = new AesGcm.JdkCipher(key)) {
      boolean fastSeals = true;
      for (int length :
          new int[] {1, 1, 1000, 1000, AesGcm.MAX_MESSAGE_BYTES, AesGcm.MAX_MESSAGE_BYTES}) {
        byte[] text = bytes(2 + length + AesGcm.TAG_BYTES);
        byte[] message = text.clone();
        (fastSeals ? fast : plain).seal(message, 2, length);
        assertThat(message).isNotEqualTo(text);
        assertThat((fastSeals ? plain : fast).open(message, 2, length)).isTrue();
        assertThat(Arrays.copyOf(message, 2 + length)).isEqualTo(Arrays.copyOf(text, 2 + length));
        fastSeals = !fastSeals;
      }
    }
  }

  @Test
  void aChangedOrRepeatedMessageIsNoticed() {
    byte[] key = bytes(AesGcm.KEY_BYTES);
    byte[] message = bytes(100 + AesGcm.TAG_BYTES);
    new AesGcm.JdkCipher(key).seal(message, 0, 100);
    byte[] changed = message.clone();
    changed[7] ^= 1;
    try (AesGcm first = AesGcm.create(key);
        AesGcm second = AesGcm.create(key)) {
      assertThat(first.open(changed, 0, 100)).isFalse();
      assertThat(second.open(message.clone(), 0, 100)).isTrue();
      assertThat(second.open(message.clone(), 0, 100)).isFalse();
    }
  }
}
