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

/** A certificate that was not renewed is reported before it expires. */
final class ComponentHealthTest {
  private static final Instant BEGINS = Instant.parse("2026-01-01T00:00:00Z");
  private static final Instant ENDS = BEGINS.plus(Duration.ofDays(90));
  private static final Instant ROOT_ENDS = BEGINS.plus(Duration.ofDays(7300));

  private static String after(long days) {
    return ComponentHealth.certificate(BEGINS, ENDS, ROOT_ENDS, BEGINS.plus(Duration.ofDays(days)));
  }

  @Test
  void aCertificateIsWellWhileItMayStillBeRenewed() {
    assertThat(after(0)).isEqualTo("ok");
    assertThat(after(72)).isEqualTo("ok");
  }

  @Test
  void oneThatIsNotRenewedInTimeIsNot() {
    assertThat(after(80)).contains("ends at 2026-04-01T00:00:00Z and was not renewed yet");
    assertThat(after(90)).contains("ended at", "docker swarm leave --force");
    assertThat(after(-1)).contains("set the host's clock");
  }

  @Test
  void aRootIsRotatedByHandAndNeedsNotice() {
    Instant rootEnds = BEGINS.plus(Duration.ofDays(100));
    assertThat(
            ComponentHealth.certificate(BEGINS, ENDS, rootEnds, BEGINS.plus(Duration.ofDays(20))))
        .contains("docker swarm ca --rotate");
  }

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
