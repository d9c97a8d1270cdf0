package io.skep.cli.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What ssh gets for an address. */
final class SshAddressTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ssh://my_host               | -- my_host          | docker system dial-stdio
          ssh://deploy@h:2222/        | -l deploy -p 2222 -- h | docker system dial-stdio
          ssh://a@corp.org@[::1]:22   | -l a@corp.org -p 22 -- ::1 | docker system dial-stdio
          ssh://h/run/skep/skep.sock  | -- h | docker --host unix:///run/skep/skep.sock system dial-stdio
          ssh://h/a%20b;c's           | -- h | docker --host unix://'/a b;c'\\''s' system dial-stdio
          """)
  void anAddressBecomesArguments(String text, String destination, String command) {
    SshAddress address = SshAddress.parse(text).orElseThrow();
    assertThat(String.join(" ", address.destination())).isEqualTo(destination);
    assertThat(address.dialCommand()).isEqualTo(command);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ssh://",
        "ssh://-v",
        "ssh://-v@h",
        "ssh://%2Dv@h",
        "ssh://[%2Dv]",
        "ssh://a b@h",
        "ssh://a:password@h",
        "ssh://h:0",
        "ssh://h:65536",
        "ssh://h:port",
        "ssh://h?x=1",
        "ssh://h/%zz",
        "ssh://h/a%0Ab"
      })
  void othersAreRefused(String text) {
    assertThat(SshAddress.parse(text)).isEmpty();
  }
}
