package io.skep.agent.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.NetworkMtu;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The option once went to the containers as it was, and the routing mesh ignored it. */
final class PacketSizesTest {
  private static OverlayNetwork network(String kind, String option, int hostMtu) {
    Map<String, String> options = new HashMap<>();
    if (!option.isEmpty()) {
      options.put(NetworkMtu.OPTION, option);
    }
    if (kind.contains("encrypted")) {
      options.put("encrypted", "");
    }
    IpamPool pool =
        new IpamPool(kind.contains("six") ? "fd01::/64" : "10.0.1.0/24", null, null, null);
    return new OverlayNetwork(
        "n", kind, 4097, List.of(pool), false, kind.contains("ingress"), options, hostMtu);
  }

  @ParameterizedTest
  @CsvSource({
    // kind, option, hosts at its creation, hosts now, over IPv6, inside, needed
    "plain, '', 1500, 1500, false, 1450, 1500",
    "plain, 1450, 1500, 1500, false, 1400, 1450",
    "plain, 9000, 1500, 1500, false, 8950, 9000",
    "plain, 0, 1500, 1460, false, 1410, 1460",
    "plain, '', 1400, 1500, false, 1450, 1500",
    "plain, '', 1500, 1500, true, 1430, 1500",
    "encrypted, '', 1500, 1500, true, 1370, 1500",
    "encrypted, 1400, 1500, 1500, false, 1270, 1400",
    "ingress, 1400, 1500, 1500, false, 1350, 1400",
    "encrypted ingress, '', 1500, 1280, false, 1150, 1280",
    "six, '', 1280, 1280, false, 1280, 1330",
    "six, 1300, 1500, 1500, false, 1280, 1330",
    "encrypted six, 1300, 1500, 1500, false, 1280, 1300",
    // Networks from before format 4.
    "plain, 1400, 0, 1500, false, 1400, 1450",
    "encrypted, 1300, 0, 1500, false, 1300, 1430",
    "plain, '', 0, 1400, false, 1350, 1400",
    "plain, many, 0, 1500, false, 1450, 1500",
    "ingress, 1400, 0, 0, false, 1350, 1400",
    // Beside nodes of earlier releases.
    "plain, '', 0, 0, true, 1450, 1500",
    "ingress, '', 0, 0, true, 1430, 1500",
  })
  void containersGetWhatTheEncapsulationLeaves(
      String kind, String option, int created, int hosts, boolean ipv6, int inside, int needed) {
    PacketSizes sizes = new PacketSizes(hosts, ipv6);

    assertThat(sizes.containerMtu(network(kind, option, created))).isEqualTo(inside);
    assertThat(sizes.requiredPathMtu(network(kind, option, created))).isEqualTo(needed);
  }

  @Test
  void theSmallestHostCounts() {
    Peer small = new Peer("a", "a", "192.0.2.1", 1, false, "", false, 1400);
    Peer usual = new Peer("b", "b", "192.0.2.2", 2, false, "", false, 1500);

    assertThat(PacketSizes.of(List.of(usual, small)).underlayMtu()).isEqualTo(1400);
  }

  @Test
  void theRemedyNamesTheNetworksThatAreTooLargeAndFitsTheHosts() {
    List<OverlayNetwork> networks =
        List.of(network("plain", "9000", 1500), network("encrypted", "1300", 1500));

    assertThat(new PacketSizes(1450, false).remedy(networks, 1454))
        .isEqualTo(
            "raise the MTU between the hosts, or create plain anew with --opt com.docker.network.driver.mtu=1450");
    assertThat(new PacketSizes(0, false).remedy(List.of(), 1400)).endsWith("mtu=1350");
  }

  @Test
  void theRemedyOffersTheHostsDevicesFirstAndNoOptionThatCannotHelp() {
    PacketSizes sizes = new PacketSizes(1500, false);
    List<OverlayNetwork> six = List.of(network("six", "", 1500));

    assertThat(sizes.remedy(six, 1400))
        .startsWith("set the MTU of each host's network device to 1400, or create six anew");
    assertThat(sizes.remedy(six, 1300)).contains("device to 1300").doesNotContain("--opt");
  }
}
