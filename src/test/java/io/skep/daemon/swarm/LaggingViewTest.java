package io.skep.daemon.swarm;

import static io.skep.testbed.Wait.await;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.daemon.manager.SessionPeers;
import io.skep.protocol.Frame;
import io.skep.state.LiveView;
import io.skep.transport.CertificatePolicy;
import io.skep.transport.ControlClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A manager whose view is far behind its log may know only managers that are long gone. */
@Tag("integration")
final class LaggingViewTest {
  @TempDir Path folder;

  @Test
  void namesNoManagersUntilItHasCaughtUp() {
    try (SwarmMember leader = SwarmMember.founder(folder.resolve("leader"));
        SwarmMember lagging = leader.joinedBy(folder.resolve("lagging"), "Manager");
        SwarmMember worker = leader.joinedBy(folder.resolve("worker"), "Worker")) {
      lagging.catchUp();
      CompletableFuture<Void> reading = new CompletableFuture<>();
      LiveView view = lagging.manager().system().view();
      view.addListener((_, _) -> reading.join());
      try {
        for (int n = 0;
            lagging.manager().system().lastIndex() < view.current().index() + 1_100;
            n++) {
          leader.post("/configs/create", "{\"Name\":\"c%d\",\"Data\":\"eA==\"}".formatted(n));
        }

        assertThatThrownBy(() -> policy(lagging, worker)).hasMessageContaining("up to date");
        eventually(() -> assertThat(greeting(lagging, worker).managers()).isEmpty());
        assertThat(greeting(lagging, worker).leader()).isEqualTo(leader.state().controlAddress());
        assertThat(lagging.state().managers()).containsExactly(leader.state().controlAddress());
      } finally {
        reading.complete(null);
      }

      eventually(() -> assertThat(greeting(lagging, worker).managers()).hasSize(2));
      assertThat(policy(lagging, worker).roster().managers()).hasSize(2);
    }
  }

  private static CertificatePolicy policy(SwarmMember manager, SwarmMember asking) {
    ControlClient client = asking.membership().context().client();
    return await(
        client.get(
            ControlClient.address(manager.state().controlAddress()),
            "/control/v1/certificate",
            CertificatePolicy.class));
  }

  /** Returns what the manager tells an agent that knows no other. */
  private Frame.Managers greeting(SwarmMember manager, SwarmMember asking) {
    try (SessionPeers.Worker agent =
        new SessionPeers.Worker(
            asking.membership().credentials(), asking.state().nodeId(), folder.resolve("agent"))) {
      agent.know(new Frame.Managers(0, null, null, List.of(manager.state().controlAddress())));
      eventually(() -> assertThat(agent.heard).anyMatch(said -> said.term() > 0));
      return agent.heard.stream().filter(said -> said.term() > 0).findFirst().orElseThrow();
    }
  }
}
