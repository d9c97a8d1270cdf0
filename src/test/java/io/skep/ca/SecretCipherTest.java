package io.skep.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.model.Sealed;
import io.skep.testdata.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Encrypted values can be decrypted with the same key, and in no other case. */
final class SecretCipherTest {
  @Test
  void whatIsSealedOpensAlsoAfterARestart() {
    Sealed sealed = vault("key").encrypt("a secret, äöü");

    assertThat(vault("key").decrypt(sealed)).isEqualTo("a secret, äöü");
  }

  @Test
  void theSameSecretIsSealedDifferentlyEachTime() {
    SecretCipher secretCipher = vault("key");

    assertThat(secretCipher.encrypt("x")).isNotEqualTo(secretCipher.encrypt("x"));
  }

  @Test
  void aSealedValueDoesNotHoldItsSecret() {
    byte[] sealed = Base64.getDecoder().decode(vault("key").encrypt("open sesame").base64());

    assertThat(new String(sealed, StandardCharsets.ISO_8859_1)).doesNotContain("sesame");
  }

  @Test
  void anotherKeyOpensNothing() {
    Sealed sealed = vault("key").encrypt("x");

    assertThatThrownBy(() -> vault("other").decrypt(sealed))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aValueWithAnyByteChangedDoesNotOpen() {
    SecretCipher secretCipher = vault("key");
    byte[] sealed = Base64.getDecoder().decode(secretCipher.encrypt("secret").base64());
    Seeds.check(
        50,
        random -> {
          byte[] changed = sealed.clone();
          changed[random.nextInt(changed.length)] ^= (byte) random.nextInt(1, 256);
          Sealed tampered = new Sealed(Base64.getEncoder().encodeToString(changed));
          assertThatThrownBy(() -> secretCipher.decrypt(tampered))
              .isInstanceOf(IllegalStateException.class);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "AAAA", "not base64!"})
  void whatWasNeverSealedDoesNotOpen(String text) {
    SecretCipher secretCipher = vault("key");

    assertThatThrownBy(() -> secretCipher.decrypt(new Sealed(text)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("does not open");
  }

  @Test
  void aKeyOfAnotherLengthIsRefused() {
    assertThatThrownBy(() -> SecretCipher.of(new byte[5]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("key: 5 bytes (expected: 32)");
  }

  private SecretCipher vault(String name) {
    return SecretCipher.of(Arrays.copyOf(name.getBytes(StandardCharsets.UTF_8), 32));
  }
}
