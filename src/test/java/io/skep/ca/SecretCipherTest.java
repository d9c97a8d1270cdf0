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
    Sealed sealed = vault("key").seal("a secret, äöü");

    assertThat(vault("key").open(sealed)).isEqualTo("a secret, äöü");
  }

  @Test
  void theSameSecretIsSealedDifferentlyEachTime() {
    SecretCipher secretCipher = vault("key");

    assertThat(secretCipher.seal("x")).isNotEqualTo(secretCipher.seal("x"));
  }

  @Test
  void aSealedValueDoesNotHoldItsSecret() {
    byte[] sealed = Base64.getDecoder().decode(vault("key").seal("open sesame").base64());

    assertThat(new String(sealed, StandardCharsets.ISO_8859_1)).doesNotContain("sesame");
  }

  @Test
  void anotherKeyOpensNothing() {
    Sealed sealed = vault("key").seal("x");

    assertThatThrownBy(() -> vault("other").open(sealed)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aValueWithAnyByteChangedDoesNotOpen() {
    SecretCipher secretCipher = vault("key");
    byte[] sealed = Base64.getDecoder().decode(secretCipher.seal("secret").base64());
    Seeds.check(
        50,
        random -> {
          byte[] changed = sealed.clone();
          changed[random.nextInt(changed.length)] ^= (byte) random.nextInt(1, 256);
          Sealed tampered = new Sealed(Base64.getEncoder().encodeToString(changed));
          assertThatThrownBy(() -> secretCipher.open(tampered))
              .isInstanceOf(IllegalStateException.class);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "AAAA", "not base64!"})
  void whatWasNeverSealedDoesNotOpen(String text) {
    SecretCipher secretCipher = vault("key");

    assertThatThrownBy(() -> secretCipher.open(new Sealed(text)))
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
