package io.skep.agent.network.datapath;

import static io.skep.agent.network.state.MeshSwarm.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.MeshSwarm;
import io.skep.agent.network.state.NetworkState;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The size of the mesh's rules, and its passages through the firewall. */
final class RoutingMeshTest {
  private static Ruleset table(int ports, int firstTarget) {
    NetworkState state = MeshSwarm.publishing(range("udp", 10_001, ports, firstTarget), Map.of());
    Map<String, NetworkedContainer> local = Map.of("t", MeshSwarm.container());
    return new RoutingMesh(new Endpoints(state), MeshSwarm.B, local, port -> true)
        .table(NodeLayout.NONE, 4789);
  }

  /** With two chains for each port, listing the table of 1,000 ports took seconds. */
  @Test
  void theRulesDoNotGrowWithARange() {
    assertThat(table(10_000, 10_001).replaceScript())
        .hasSameSizeAs(table(100, 10_001).replaceScript());
    assertThat(table(10_000, 30_001).chains().toString())
        .hasSameSizeAs(table(100, 30_001).chains().toString());
  }

  @Test
  void passagesFollowTheOverlaysAndSpareTheUsersRules() {
    String comment = " -m comment --comment skep-overlay -j ACCEPT";
    List<String> chain =
        List.of(
            "-N DOCKER-USER",
            "-A DOCKER-USER -i ov7 -o ov7 -j ACCEPT",
            "-A DOCKER-USER -i ov4096 -o ov4096" + comment,
            "-A DOCKER-USER -j RETURN");
    assertThat(IptablesRules.dockerUserCommands(false, chain, List.of("ov4097")))
        .map(RepairCommand::command)
        .filteredOn(command -> command.contains(" ov"))
        .containsExactly(
            "iptables -w -I DOCKER-USER 3 -i ov4097 -o ov4097" + comment,
            "iptables -w -D DOCKER-USER -i ov4096 -o ov4096" + comment);
  }

  @Test
  void noNodeHasAnAddressOfACloudsServicesOrOfAnotherNode() {
    assertThat(IntStream.range(1, MeshAddresses.MAX_NODES).mapToObj(MeshAddresses::tunnelAddress))
        .doesNotHaveDuplicates()
        .noneMatch(address -> address.matches("169\\.254\\.(169|170)\\..*"))
        .startsWith("169.254.128.1");
  }

  @Test
  void theTunnelHasAPassageWhileItExists() {
    String rule =
        "INPUT -i skepwg -p udp -m udp --dport 4789 -m comment --comment skep-tunnel -j ACCEPT";
    assertThat(IptablesRules.tunnelCommands(List.of("-P INPUT DROP"), true, 4789))
        .map(RepairCommand::command)
        .containsExactly("iptables -w -I " + rule);
    List<String> open = List.of("-P INPUT DROP", "-A " + rule);
    assertThat(IptablesRules.tunnelCommands(open, true, 4789)).isEmpty();
    assertThat(IptablesRules.tunnelCommands(open, false, 4789))
        .map(RepairCommand::command)
        .containsExactly("iptables -w -D " + rule);
  }
}
