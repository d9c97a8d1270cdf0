package io.skep.diagnosis.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.World;
import io.skep.testdata.Specs;
import org.junit.jupiter.api.Test;

/** What a manager without a leader says about the others. */
final class MissingLeaderTest {
  @Test
  void itNamesTheManagersAndNoWorker() {
    World world = new World();
    for (int n = 1; n <= 4; n++) {
      world.node(
          "n" + n,
          new JoinNode(
              Specs.node("active"),
              new NodeDescription("h" + n, null, null, null, null, null, null, null),
              new NodeStatus(NodeState.READY, null, "192.0.2." + n),
              n == 4 ? null : new ManagerStatus(false, "reachable", "192.0.2." + n + ":2377")));
    }
    assertThat(ManagerProblems.ofMissingLeader(world.view()))
        .hasValue(
            "A leader needs 2 of these managers: h1 (192.0.2.1:2377), h2 (192.0.2.2:2377), h3 (192.0.2.3:2377).");
  }
}
