package io.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.node.AdvertiseAddress.HostPort;
import io.skep.node.AdvertiseAddress.InvalidAddressException;
import io.skep.node.InterfaceAddresses.Entry;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AdvertiseAddressTest {
  private static final HostPort ANY = new HostPort("0.0.0.0", 2377);

  @Test
  void anAddressIsTakenWithThePortListenedOn() throws InvalidAddressException {
    assertThat(AdvertiseAddress.choose("10.1.2.3", null, ANY))
        .isEqualTo(new HostPort("10.1.2.3", 2377));
  }

  @Test
  void aPortOfItsOwnWins() throws InvalidAddressException {
    assertThat(AdvertiseAddress.choose("10.1.2.3:99", null, ANY))
        .isEqualTo(new HostPort("10.1.2.3", 99));
  }

  @Test
  void anInterfaceStandsForItsAddress() throws InvalidAddressException {
    assertThat(AdvertiseAddress.choose("lo", null, ANY)).isEqualTo(new HostPort("127.0.0.1", 2377));
  }

  @Test
  void theDaemonsDefaultServesWhereNothingIsGiven() throws InvalidAddressException {
    assertThat(AdvertiseAddress.choose("", "127.0.0.1", ANY))
        .isEqualTo(new HostPort("127.0.0.1", 2377));
  }

  @Test
  void oneAddressListenedOnIsAdvertised() throws InvalidAddressException {
    HostPort one = new HostPort("127.0.0.1", 2478);
    assertThat(AdvertiseAddress.choose(null, null, one)).isEqualTo(one);
  }

  @Test
  void neitherNonsenseNorAllAddressesAreAdvertised() {
    for (String bad : new String[] {"nosuchif0", "0.0.0.0", "1.2.3.4.5", "fe80::1%1"}) {
      assertThatThrownBy(() -> AdvertiseAddress.choose(bad, null, ANY))
          .as(bad)
          .isInstanceOf(InvalidAddressException.class)
          .hasMessage(
              "advertise address must be a non-zero IP address or network interface (with optional"
                  + " port number)");
    }
  }

  /** No other node could parse an address with a zone, so none became ready. */
  @Test
  void aZoneIsNotAdvertised() throws InvalidAddressException {
    assertThat(AdvertiseAddress.choose("[fd06::1%eth9]:99", null, ANY))
        .hasToString("[fd06:0:0:0:0:0:0:1]:99");
    assertThat(AdvertiseAddress.sourceOf("fd06::1%eth9")).isEqualTo(AddressSource.FIXED);
  }

  @Test
  void aHostWithoutIpv4AdvertisesItsLastingIpv6Address() throws InvalidAddressException {
    Entry six = entry("eth0", "fd06::1", false);
    List<Entry> only =
        List.of(entry("docker0", "172.17.0.1", false), entry("eth0", "fd06::99", true), six);
    assertThat(AdvertiseAddress.selectOnlyAddress(only)).isEqualTo("fd06:0:0:0:0:0:0:1");
    assertThat(AdvertiseAddress.selectOnlyAddress(List.of(six, entry("eth1", "10.0.0.1", false))))
        .isEqualTo("10.0.0.1");
  }

  @Test
  void theHintAtTheOptionIsLeftToDockersClient() {
    assertThatThrownBy(() -> AdvertiseAddress.selectOnlyAddress(List.of()))
        .hasMessage("could not find the system's IP address");
    List<Entry> two = List.of(entry("eth0", "10.0.0.1", false), entry("eth1", "10.1.0.1", false));
    assertThatThrownBy(() -> AdvertiseAddress.selectOnlyAddress(two))
        .hasMessageStartingWith("could not choose an IP address to advertise")
        .hasMessageEndingWith("(10.0.0.1 on eth0 and 10.1.0.1 on eth1)");
  }

  private static Entry entry(String device, String address, boolean expires) {
    return new Entry(device, InetAddress.ofLiteral(address), expires);
  }

  @Test
  void ipv6IsWrittenInBrackets() throws InvalidAddressException {
    HostPort six = AdvertiseAddress.choose("[::1]:99", null, ANY);
    assertThat(six.port()).isEqualTo(99);
    assertThat(six.toString()).startsWith("[").endsWith("]:99");
  }
}
