package io.skep.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which address replaces one that the host has lost. */
final class AddressSourceTest {
  /** Hosts are lists of {@code DEVICE=ADDRESS}; the node had the first address of the first. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a new lease           | detected | a=10.0.0.5            | a=10.0.0.9            | 2  |          | 10.0.0.9
          a named interface     | a        | a=10.0.0.5            | b=10.0.0.6 a=10.1.0.9 | 2  |          | 10.1.0.9
          a fixed address       | fixed    | a=10.0.0.5            | a=10.0.0.9            | 99 | 10.0.0.9 |
          gone for a moment     | detected | a=10.0.0.5            | a=10.0.0.9            | 1  |          |
          another is up first   | detected | a=10.0.0.5 b=10.1.0.5 | b=10.1.0.5            | 29 | 10.1.0.5 |
          a renamed interface   | detected | a=10.0.0.5            | b=10.0.0.9            | 30 | 10.0.0.9 | 10.0.0.9
          a VPN that is down    | detected | a=10.0.0.5 b=10.1.0.5 | b=10.1.0.5            | 99 |          |
          a named one is gone   | a        | a=10.0.0.5            | b=10.0.0.9            | 99 | 10.0.0.9 |
          a second is up first  | detected | a=10.0.0.5 a=10.0.0.6 | a=10.0.0.6            | 29 |          |
          only the second stays | detected | a=10.0.0.5 a=10.0.0.6 | a=10.0.0.6            | 30 |          | 10.0.0.6
          new before second     | a        | a=10.0.0.5 a=10.0.0.6 | a=10.0.0.6 a=10.1.0.9 | 30 |          | 10.1.0.9
          the nearest of two    | a        | a=10.0.0.5            | a=10.9.0.9 a=10.0.0.9 | 2  |          | 10.0.0.9
          IPv6 is up first      | detected | a=10.0.0.5            | a=fd06::9             | 99 | fd06::9  |
          a new prefix          | a        | a=fd06::5             | a=10.0.0.9 a=fd07::5  | 2  |          | fd07::5
          not a temporary one   | a        | a=fd06::5             | a=fd06::9~ a=fd07::5  | 2  |          | fd07::5
          never loopback        | detected | a=10.0.0.5            | lo=127.0.0.1          | 99 | 127.0.0.1|
          """)
  void replacement(
      String story,
      String given,
      String before,
      String now,
      int seconds,
      String routed,
      String expected) {
    InterfaceAddresses was = host(before);
    String lost = was.all().getFirst().address().getHostAddress();
    AddressSource source =
        switch (given) {
          case "detected" -> AddressSource.DETECTED;
          case "fixed" -> AddressSource.FIXED;
          default -> AddressSource.ofInterfaceOrFixed(given);
        };
    assertThat(
            source
                .seenOn(was, lost)
                .replacement(
                    lost,
                    Duration.ofSeconds(seconds),
                    host(now),
                    () -> Optional.ofNullable(routed).map(InetAddress::ofLiteral)))
        .as(story)
        .isEqualTo(
            Optional.ofNullable(expected).map(it -> InetAddress.ofLiteral(it).getHostAddress()));
  }

  private static InterfaceAddresses host(String addresses) {
    return new InterfaceAddresses(
        Stream.of(addresses.split(" ", -1))
            .map(each -> each.split("=", -1))
            .map(
                each ->
                    new InterfaceAddresses.Entry(
                        each[0],
                        InetAddress.ofLiteral(each[1].replace("~", "")),
                        each[1].endsWith("~")))
            .toList());
  }
}
