package io.skep.agent.network.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.agent.network.state.ToldSwarm;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Clients avoid a node that has stopped answering, if they have anywhere else to go. */
final class SilentNodeTest {
  private final ToldSwarm swarm =
      new ToldSwarm()
          .service("web", "10.0.1.2", "any")
          .ready("web.1", 2, "10.0.1.3", "web-1", "pool")
          .ready("web.2", 3, "10.0.1.4", "web-2", "pool")
          .service("db", "10.0.1.5", "any")
          .ready("db.1", 3, "10.0.1.6")
          .unready("db.2", 2, "10.0.1.7")
          .roundRobin("rr")
          .ready("rr.1", 2, "10.0.1.8")
          .ready("rr.2", 3, "10.0.1.9")
          .silent(3);

  private List<String> find(String name) {
    return swarm.names().find(List.of("back"), name).getFirst().addresses();
  }

  private Collection<String> behindVirtualIps() {
    VirtualIps rules = new VirtualIps(new Endpoints(swarm.state()));
    return rules.containerTable(Set.of("back"), List.of()).elements().get("tasks").values();
  }

  private String behindPort() {
    NetworkState state = swarm.state();
    RoutingMesh mesh =
        new RoutingMesh(new Endpoints(state), state.nodes().get("n1"), Map.of(), port -> true);
    return mesh.table(NodeLayout.NONE, 4789).chains().get("all_tcp_80").getFirst();
  }

  @Test
  void itsTasksLeaveSharedNamesAndReturnWithIt() {
    assertThat(find("tasks.web")).containsExactly("10.0.1.3");
    assertThat(find("pool")).containsExactly("10.0.1.3");
    assertThat(find("rr")).containsExactly("10.0.1.8");
    assertThat(find("any")).containsExactly("10.0.1.2");
    swarm.heard(3);
    assertThat(find("tasks.web")).containsExactly("10.0.1.3", "10.0.1.4");
  }

  @Test
  void membersAndTheLastTasksOfAServiceKeepTheirNames() {
    assertThat(find("web-2")).containsExactly("10.0.1.4");
    assertThat(find("web.2")).containsExactly("10.0.1.4");
    assertThat(find("tasks.db")).containsExactly("10.0.1.6");
  }

  @Test
  void virtualIpsKeepOnlyItsTasksThatAreTheLast() {
    assertThat(behindVirtualIps()).containsExactlyInAnyOrder("10.0.1.3", "10.0.1.6");
    swarm.heard(3);
    assertThat(behindVirtualIps()).containsExactlyInAnyOrder("10.0.1.3", "10.0.1.4", "10.0.1.6");
  }

  @Test
  void theMeshAvoidsItUnlessAllAreSilent() {
    swarm.published("web", 80);
    assertThat(behindPort()).contains(MeshAddresses.ipv4(2)).doesNotContain(MeshAddresses.ipv4(3));
    swarm.silent(2);
    assertThat(behindPort()).contains(MeshAddresses.ipv4(2), MeshAddresses.ipv4(3));
  }

  @Test
  void establishedConnectionsOutlastTheSilence() {
    ConnectionTargets silent = ConnectionTargets.NONE.next(new Endpoints(swarm.state()), List.of());
    ConnectionTargets heard = silent.next(new Endpoints(swarm.heard(3).state()), List.of());

    assertThat(silent.staleSince(heard, Set.of(NetworkEngine.MESH_NETWORK_ID)).values())
        .hasSize(2)
        .containsOnly(ConnectionTargets.FlushScope.UDP_AND_UNANSWERED);
    assertThat(heard.staleSince(silent, Set.of(NetworkEngine.MESH_NETWORK_ID))).isEmpty();
  }
}
