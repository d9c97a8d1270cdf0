package io.skep.agent.network.standin;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.host.ContainerProcesses.ContainerProcess;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.agent.network.state.ToldSwarm;
import io.skep.protocol.probe.ScriptedProber;
import io.skep.protocol.probe.TaskProbe.Liveness;
import io.skep.protocol.probe.TaskProber.Reply;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Without a leader, node n1 finds out by itself which tasks can answer. */
final class PeerProbesTest {
  private static final String OWN = "10.0.1.3";
  private static final String SECOND = "10.0.1.4";
  private static final String THIRD = "10.0.1.5";

  private final NetworkState state =
      new ToldSwarm()
          .service("web", "10.0.1.2")
          .ready("web.1", 1, OWN)
          .ready("web.2", 2, SECOND)
          .ready("web.3", 3, THIRD)
          .unready("web.4", 3, "10.0.1.6")
          .state();
  private final ScriptedProber prober = new ScriptedProber();
  private final Set<String> dead = new HashSet<>();
  private final PeerProbes probes = new PeerProbes("n1", prober, node -> dead.contains(node.id()));

  private List<String> serving(Map<String, ContainerProcess> own) {
    return new Endpoints(probes.poll(state, own).applyTo(state)).readyAddresses("web", "back");
  }

  @Test
  void hostsThatGiveNoReplyKeepTheirConnections() {
    assertThat(serving(Map.of())).containsExactly(OWN, SECOND, THIRD);
    assertThat(prober.asked()).isEqualTo(Map.of("n2", List.of(SECOND), "n3", List.of(THIRD)));
  }

  @Test
  void anEndedTaskStaysOutUntilItRunsAgain() {
    prober.find(SECOND, Liveness.ENDED);
    assertThat(serving(Map.of())).containsExactly(OWN, THIRD);
    assertThat(serving(Map.of(OWN, new ContainerProcess("c", 0, 0)))).containsExactly(THIRD);
    prober.find(SECOND, Liveness.RUNNING);
    assertThat(serving(Map.of())).containsExactly(SECOND, THIRD);
  }

  @Test
  void rebootedAndDeadHostsAreAvoided() {
    prober.replies("n2", Reply.PORT_CLOSED);
    dead.add("n3");
    assertThat(serving(Map.of())).containsExactly(OWN);
    prober.replies("n3", Reply.RESPONDED);
    assertThat(serving(Map.of())).containsExactly(OWN, THIRD);
  }
}
