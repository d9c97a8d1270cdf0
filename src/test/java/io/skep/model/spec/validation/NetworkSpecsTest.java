package io.skep.model.spec.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.fault.SpecFault;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Docker's error messages for invalid addresses of a network. */
final class NetworkSpecsTest {
  private static Optional<String> fault(
      String subnet, @Nullable String range, @Nullable String gateway) {
    List<IpamPool> pools = List.of(new IpamPool(subnet, range, gateway, null));
    NetworkSpec spec =
        new NetworkSpec(
            "n", Map.of(), "overlay", null, false, false, false, false, null, null, pools, false,
            null);
    return NetworkSpecs.validate(spec).map(SpecFault::message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "10.0.0.0", "10.0.0.0/33", "10.0.0.256/24", "a/8", "10.0.0.0/x"})
  void aSubnetThatIsNone(String subnet) {
    assertThat(fault(subnet, null, null))
        .hasValue("Invalid subnet " + subnet + " : invalid CIDR address: " + subnet);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.0/24", "224.0.0.0/24", "ff05::/64"})
  void aSubnetThatCarriesNothing(String subnet) {
    assertThat(fault(subnet, null, null).orElseThrow()).contains(subnet, "expected unicast");
  }

  @Test
  void aRangeOrAGatewayThatIsNone() {
    assertThat(fault("10.0.0.0/24", "10.0.0", null))
        .hasValue("ipam configuration: invalid range 10.0.0");
    assertThat(fault("10.0.0.0/24", null, "10.0.0.1/24"))
        .hasValue("ipam configuration: invalid gateway 10.0.0.1/24");
  }

  @Test
  void aRangeOrAGatewayOutsideTheSubnet() {
    assertThat(fault("10.63.0.0/24", null, "10.99.0.9"))
        .hasValue("ipam configuration: subnet 10.63.0.0/24 does not contain gateway 10.99.0.9");
    assertThat(fault("10.63.0.0/24", "10.64.0.0/25", null))
        .hasValue("ipam configuration: subnet 10.63.0.0/24 does not contain range 10.64.0.0/25");
    assertThat(fault("2001:db8::/64", null, "10.0.0.1"))
        .hasValue("ipam configuration: subnet 2001:db8::/64 does not contain gateway 10.0.0.1");
    assertThat(fault("10.63.0.0/25", null, "10.63.0.128")).isPresent();
  }

  @Test
  void anUnknownIpamDriver() {
    NetworkSpec spec =
        new NetworkSpec(
            "n", Map.of(), "overlay", null, false, false, false, false, "foo", null, null, false,
            null);
    assertThat(NetworkSpecs.validate(spec).map(SpecFault::message))
        .hasValue("error during lookup of plugin foo");
  }

  @Test
  void addressesOfBothFamilies() {
    assertThat(fault("10.0.0.0/24", "10.0.0.128/25", "10.0.0.1")).isEmpty();
    assertThat(fault("2001:db8::/64", null, "2001:db8::1")).isEmpty();
  }

  private static Optional<String> mtuFault(String mtu) {
    Map<String, String> options = Map.of("com.docker.network.driver.mtu", mtu);
    NetworkSpec spec =
        new NetworkSpec(
            "n", Map.of(), "overlay", options, false, false, false, false, null, null, null, false,
            null);
    return NetworkSpecs.validate(spec).map(SpecFault::message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "large", "-1", "575", "65536", "1400 ", "1e3", "99999999999"})
  void anMtuThatIsNone(String mtu) {
    assertThat(mtuFault(mtu))
        .hasValue(
            "com.docker.network.driver.mtu: "
                + mtu
                + " (expected: the MTU between the hosts, from 576 to 65535)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "576", "1400", "01400", "9001"})
  void anMtu(String mtu) {
    assertThat(mtuFault(mtu)).isEmpty();
  }
}
