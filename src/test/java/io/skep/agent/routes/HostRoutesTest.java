package io.skep.agent.routes;

import static io.skep.agent.netlink.Route.Kind.BLACKHOLE;
import static io.skep.agent.netlink.Route.Kind.CONNECTED;
import static io.skep.agent.netlink.Route.Kind.LOCAL;
import static io.skep.agent.netlink.Route.Kind.ORDINARY;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.Route;
import io.skep.model.spec.node.HostRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which subnets a node reports, and how often. */
final class HostRoutesTest {
  private static final HostRoute LAN = new HostRoute("10.0.1.0/24", "eth0", true);
  private static final HostRoute BRIDGE = HostRoute.forEngineNetwork("172.18.0.0/16");

  private static final List<String> DEVICES =
      List.of("lo", "eth0", "wg0", "tun0", "ov4097", "vxm", "docker_gwbridge");

  private final RouteDamper steady = new RouteDamper();

  private static Route route(Route.Kind kind, String to, String device) {
    return new Route(kind, Route.RT_TABLE_MAIN, Address.of(to), DEVICES.indexOf(device), "", 0, 0);
  }

  @Test
  void theHostsSubnetsAreFoundInAllTables() {
    List<Route> table =
        List.of(
            route(ORDINARY, "10.8.0.0/16", "wg0"),
            route(ORDINARY, "0.0.0.0/0", "eth0"),
            route(ORDINARY, "0.0.0.0/1", "tun0"),
            route(ORDINARY, "128.0.0.0/1", "tun0"),
            route(CONNECTED, "10.0.1.0/24", "eth0"),
            route(CONNECTED, "10.0.2.0/24", "ov4097"),
            route(ORDINARY, "10.0.3.7", "eth0"),
            route(ORDINARY, "10.4.0.0/14", "eth0"),
            route(BLACKHOLE, "10.5.0.0/16", "lo"),
            route(CONNECTED, "169.254.64.0/18", "vxm"),
            route(LOCAL, "10.0.1.11", "eth0"),
            route(LOCAL, "10.0.9.9", "lo"),
            route(LOCAL, "127.0.0.0/8", "lo"),
            route(ORDINARY, "2000::/3", "tun0"),
            route(ORDINARY, "2001:db8:1::/64", "eth0"),
            route(CONNECTED, "fd53:6b65:7002::/64", "docker_gwbridge"),
            route(CONNECTED, "fe80::/64", "eth0"),
            route(LOCAL, "2001:db8:1::5", "eth0"),
            route(ORDINARY, "10.6.0.0/16", "gone"));
    Map<Integer, String> devices = new HashMap<>();
    DEVICES.forEach(name -> devices.put(DEVICES.indexOf(name), name));

    assertThat(RouteTable.ofHost(table, devices))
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
    assertThat(steady.report(List.of(LAN), RouteDamper.LINGER)).containsExactly(BRIDGE, LAN);
    assertThat(steady.report(List.of(), RouteDamper.LINGER.plusSeconds(1))).isEmpty();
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
        .isLessThanOrEqualTo(RouteDamper.BURST + (int) day.dividedBy(RouteDamper.INTERVAL));
    assertThat(steady.report(List.of(BRIDGE), day.plus(RouteDamper.INTERVAL)))
        .containsExactly(BRIDGE);
  }

  @Test
  void ofTooManyRoutesTheHostsOwnSubnetsAreKept() {
    List<HostRoute> all = new ArrayList<>();
    IntStream.range(0, 5_000)
        .forEach(i -> all.add(new HostRoute("9." + i / 256 + "." + i % 256 + ".0/24", "a", false)));
    all.addAll(List.of(LAN, BRIDGE));
    assertThat(steady.report(all, Duration.ZERO))
        .hasSize(RouteDamper.MAX_ROUTES)
        .startsWith(BRIDGE, LAN);
  }
}
