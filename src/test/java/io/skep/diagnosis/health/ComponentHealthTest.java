package io.skep.diagnosis.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.Reachability;
import io.skep.state.World;
import io.skep.testdata.Life;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a manager reports about the other managers. */
final class ComponentHealthTest {
  @Test
  void aDemotedManagerThatStillVotesIsReportedAfterAWhile() {
    ManagerStatus votes = new ManagerStatus(false, Reachability.REACHABLE, "10.0.0.2:2377");
    NodeSpec manager = new NodeSpec(null, Map.of(), "manager", "active");
    NodeStatus ready = new NodeStatus(NodeState.READY, null, "10.0.0.2");
    World world = new World().node("n2", new JoinNode(manager, null, ready, votes));
    Instant later = Life.START.plus(Duration.ofDays(1));
    assertThat(ComponentHealth.managers(world.view(), later)).isEqualTo("ok");

    world.node("n2", new UpdateNode(manager.withRole(NodeRole.WORKER), 1));

    assertThat(ComponentHealth.managers(world.view(), Life.START)).isEqualTo("ok");
    assertThat(ComponentHealth.managers(world.view(), later)).contains("still voting", "node n2");
  }
}
