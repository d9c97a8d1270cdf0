package io.skep.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What counts as an address is what {@code netip} of Go 1.26 reads. */
final class StrictAddressesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.0.0.0",
        "255.255.255.255",
        "::",
        "::1",
        "FD00::",
        "1:2:3:4:5:6:7:8",
        "1:2:3:4:5:6:7::",
        "::ffff:10.0.0.1",
        "1:2:3:4:5:6:10.0.0.1",
        "fe80::1%nowhere0"
      })
  void anAddress(String text) {
    assertThat(StrictAddresses.isScopedAddress(text)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "", "10.0.0.53:53", "dns.example.com", "10.1", "8", "010.0.0.1", "10.0.0.256", " 10.0.0.1",
        "10.0.0.1\n", "10.0.0.1%eth0", "10.0.0.1/32", "[::1]", ":::", "1::2::3", ":1::", "00001::",
        "1:2:3:4:5:6:7", "1:2:3:4::5:6:7:8", "::ffff:10.0.0.01", "10.0.0.1::", "fe80::1%"
      })
  void noAddress(String text) {
    assertThat(StrictAddresses.isScopedAddress(text)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "10.1.0.5/24, 10.1.0.5/24",
    "FD00:0::/64, FD00:0::/64",
    "0.0.0.0/0, 0.0.0.0/0",
    "010.1.0.0/24, 10.1.0.0/24",
    "10.0.0.0/08, 10.0.0.0/8",
    "10.0.0.0/+8, 10.0.0.0/8",
    "[fd00::]/64, fd00::/64",
    "fe80::%1/64, fe80::/64",
    "10.0.0.0/33, ''",
    "10.0.0.0, ''"
  })
  void aStoredBlockIsShownWithTheMeaningThatItHad(String stored, String shown) {
    assertThat(StrictAddresses.normalizeCidr(stored)).isEqualTo(shown);
    assertThat(StrictAddresses.isCidr(stored)).isEqualTo(stored.equals(shown));
  }
}
