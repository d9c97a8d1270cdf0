package io.skep.agent.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.Route;
import io.skep.agent.routes.BridgeSubnet.Choice;
import io.skep.model.spec.node.HostRoute;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A bridge once took the subnet of an office behind the host's gateway. */
final class BridgeSubnetTest {
  private static Optional<Choice> choose(String pools, String earlier, String... host)
      throws IOException {
    List<Route> routes = new ArrayList<>();
    for (String line : host) {
      if (line.contains(" dev ")) {
        Route.Kind kind = line.contains("kernel") ? Route.Kind.CONNECTED : Route.Kind.ORDINARY;
        Address to = Address.of(line.split(" ")[0].replace("default", "0.0.0.0/0"));
        routes.add(new Route(kind, Route.RT_TABLE_MAIN, to, 1, "", 0, 0));
      }
    }
    List<HostRoute> used = new ArrayList<>(RouteTable.ofHost(routes, Map.of(1, "eth0")));
    used.addAll(HostPeers.parse(List.of(host)));
    used.add(HostRoute.forEngineNetwork("172.17.0.0/16"));
    return BridgeSubnet.choose(new ObjectMapper().readTree(pools), used, earlier);
  }

  @Test
  void aPlainHostGetsTheSubnetOfDockerSwarm() throws IOException {
    assertThat(choose("null", "", "default via 10.0.0.1 dev eth0"))
        .contains(new Choice("172.18.0.0/16", "172.18.0.1", false));
  }

  @Test
  void routesNameServersAndConnectedPeersAreSpared() throws IOException {
    assertThat(
            choose(
                "null",
                "",
                "172.18.4.0/24 via 10.0.0.1 dev eth0",
                "172.19.0.0/16 dev tailscale0 table 52",
                "nameserver 172.20.0.2",
                "   0: 0200000A:0016 050015AC:D431 01 00000000:00000000",
                "   1: 0000000000000000FFFF00000200000A:9C40"
                    + " 0000000000000000FFFF0000090016AC:0949 01 00000000:00000000",
                "   2: 0200000A:0016 050017AC:D431 06 00000000:00000000"))
        .contains(new Choice("172.23.0.0/16", "172.23.0.1", false));
  }

  @Test
  void theEarlierSubnetComesFirstWhileItIsFreeAndInThePools() throws IOException {
    assertThat(choose("null", "172.21.0.0/16")).map(Choice::subnet).contains("172.21.0.0/16");
    assertThat(choose("null", "172.21.0.0/16", "172.21.0.0/24 dev wg0"))
        .map(Choice::subnet)
        .contains("172.18.0.0/16");
    String pools = "[{\"Base\":\"fd00::/48\",\"Size\":64},{\"Base\":\"10.64.0.0/10\",\"Size\":26}]";
    assertThat(choose(pools, "172.21.0.0/16", "10.64.0.0/26 dev wg0"))
        .contains(new Choice("10.64.0.64/26", "10.64.0.65", false));
  }

  @Test
  void ifRoutesCoverAllPoolsOnlyTheWidestLosesAPart() throws IOException {
    assertThat(
            choose(
                "null",
                "",
                "172.16.0.0/12 dev tun0",
                "172.18.0.0/20 dev tun0",
                "192.168.0.0/16 dev tun0"))
        .contains(new Choice("172.19.0.0/16", "172.19.0.1", true));
  }

  @Test
  void aSubnetOfTheHostsOwnIsNeverTaken() throws IOException {
    String pools = "[{\"Base\":\"10.1.0.0/16\",\"Size\":24}]";
    assertThat(choose(pools, "", "10.0.0.0/8 dev eth0 proto kernel src 10.0.0.2")).isEmpty();
  }
}
