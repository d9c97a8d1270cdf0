package io.skep.agent.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.model.spec.node.HostRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which subnets a node reports, and how often. */
final class HostRoutesTest {
  private static final HostRoute LAN = new HostRoute("10.0.1.0/24", "eth0", true);
  private static final HostRoute BRIDGE = HostRoute.inEngine("172.18.0.0/16");

  private final SteadyRoutes steady = new SteadyRoutes();

  @Test
  void theHostsSubnetsAreFoundInAllTables() {
    String table =
        """
        10.8.0.0/16 dev wg0 table 51820 scope link
        default via 10.0.1.1 dev eth0 proto dhcp metric 100
        0.0.0.0/1 via 10.9.0.1 dev tun0
        128.0.0.0/1 via 10.9.0.1 dev tun0
        10.0.1.0/24 dev eth0 proto kernel scope link src 10.0.1.11
        10.0.2.0/24 dev ov4097 proto kernel scope link src 10.0.2.1 linkdown
        10.0.3.7 via 10.0.1.1 dev eth0
        10.4.0.0/14 proto bgp \\\tnexthop via 10.0.1.2 dev eth0 weight 1
        blackhole 10.5.0.0/16 proto bird
        169.254.64.0/18 dev vxm proto kernel scope link src 169.254.64.1
        local 10.0.1.11 dev eth0 table local proto kernel scope host src 10.0.1.11
        local 10.0.9.9 dev lo table local proto kernel scope host src 10.0.9.9
        local 127.0.0.0/8 dev lo table local proto kernel scope host src 127.0.0.1
        broadcast 10.0.1.255 dev eth0 table local proto kernel scope link src 10.0.1.11
        2000::/3 dev tun0 metric 1024 pref medium
        2001:db8:1::/64 dev eth0 proto ra metric 100 expires 86383sec pref medium
        fd53:6b65:7002::/64 dev docker_gwbridge proto kernel metric 256 pref medium
        fe80::/64 dev eth0 proto kernel metric 256 pref medium
        local 2001:db8:1::5 dev eth0 table local proto kernel metric 0 pref medium
        multicast ff00::/8 dev eth0 table local proto kernel metric 256 pref medium
        local

        10.6.0.0/33 dev
        """;
    assertThat(RouteTable.ofHost(table.lines().toList()))
        .containsExactly(
            new HostRoute("10.8.0.0/16", "wg0", false),
            LAN,
            new HostRoute("10.0.3.7/32", "eth0", false),
            new HostRoute("10.4.0.0/14", "eth0", false),
            new HostRoute("2001:db8:1::/64", "eth0", false),
            new HostRoute("10.0.9.9/32", "lo", true));
  }

  @Test
  void theEnginesNetworksCountButForOverlays() throws JsonProcessingException {
    String networks =
        """
        [{"Driver": "host", "IPAM": {"Config": null}},
         {"Driver": "macvlan", "IPAM": {"Config": [{"Subnet": "172.18.0.0/16"}, {}]}},
         {"Driver": "bridge", "Options": {"com.docker.network.bridge.name": "ov4097"},
          "IPAM": {"Config": [{"Subnet": "10.0.1.0/24"}]}}]
        """;
    assertThat(RouteTable.ofEngine(new ObjectMapper().readTree(networks))).containsExactly(BRIDGE);
  }

  @Test
  void aBridgeThatComesAndGoesChangesNothing() {
    HostRoute itsRoute = new HostRoute(BRIDGE.subnet(), "br-0123", true);
    assertThat(steady.report(List.of(LAN, itsRoute, BRIDGE), Duration.ZERO))
        .containsExactly(BRIDGE, LAN);
    assertThat(steady.report(List.of(LAN), SteadyRoutes.LINGER)).containsExactly(BRIDGE, LAN);
    assertThat(steady.report(List.of(), SteadyRoutes.LINGER.plusSeconds(1))).isEmpty();
  }

  @Test
  void aRouteThatFlapsIsReportedRarelyButInTheEnd() {
    List<HostRoute> last = List.of();
    int changes = 0;
    Duration day = Duration.ofDays(1);
    for (long second = 0; second < day.toSeconds(); second += 5) {
      List<HostRoute> present = second % 2 == 0 ? List.of(LAN) : List.of();
      List<HostRoute> now = steady.report(present, Duration.ofSeconds(second));
      changes += now.equals(last) ? 0 : 1;
      last = now;
    }
    assertThat(changes)
        .isLessThanOrEqualTo(SteadyRoutes.BURST + (int) day.dividedBy(SteadyRoutes.INTERVAL));
    assertThat(steady.report(List.of(BRIDGE), day.plus(SteadyRoutes.INTERVAL)))
        .containsExactly(BRIDGE);
  }

  @Test
  void ofTooManyRoutesTheHostsOwnSubnetsAreKept() {
    List<HostRoute> all = new ArrayList<>();
    IntStream.range(0, 5_000)
        .forEach(i -> all.add(new HostRoute("9." + i / 256 + "." + i % 256 + ".0/24", "a", false)));
    all.addAll(List.of(LAN, BRIDGE));
    assertThat(steady.report(all, Duration.ZERO))
        .hasSize(SteadyRoutes.MOST)
        .startsWith(BRIDGE, LAN);
  }
}
