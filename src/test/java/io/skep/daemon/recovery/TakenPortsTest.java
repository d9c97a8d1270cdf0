package io.skep.daemon.recovery;

import static io.skep.daemon.recovery.Hosts.assertWorks;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.node.SwarmState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing holds the ports of a manager while the node is a worker. */
@Tag("integration")
final class TakenPortsTest {
  private static ServerSocket take(SwarmState state, int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getByName(state.bindHost()));
  }

  @Test
  void aPromotedWorkerStaysReadyAndTakesAnotherRaftPort(@TempDir Path folder) throws IOException {
    try (var hosts = new Hosts(folder)) {
      Host first = hosts.first();
      Host second = hosts.join(first, "worker");
      String node = "/nodes/" + second.id();
      SwarmState state = SwarmState.read(second.swarm()).orElseThrow();
      try (var _ = take(state, state.raftPort())) {
        try (var _ = take(state, state.listenPort())) {
          eventually(() -> first.run("docker node promote " + second.id()));

          eventually(
              () -> assertThat(first.api().get(node).toString()).contains("PromotionBlocked"));
          assertThat(first.api().get(node).at("/Status/State").asText()).isEqualTo("ready");
          assertThat(first.api().skep("why", second.id()).out()).contains("ss -ltnp");
        }

        eventually(() -> assertThat(first.api().get(node).has("ManagerStatus")).isTrue());
        eventually(
            () -> assertThat(first.api().get(node).toString()).doesNotContain("PromotionBlocked"));
        second.close();
        second.start();
        assertWorks(second, first);
      }
    }
  }
}
