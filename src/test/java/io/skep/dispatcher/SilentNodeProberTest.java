package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.NodeCommand.DescribeNode;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.probe.ScriptedProber;
import io.skep.protocol.probe.TaskProber.Reply;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SilentNodeProberTest {
  private static final NodeId NODE = new NodeId("a");

  private final FedSwarm swarm = new FedSwarm("a");
  private final ScriptedProber prober = new ScriptedProber();
  private final SilentNodeProber nodes = new SilentNodeProber(prober);

  private void runs(Release release, int ports) {
    NodeDescription host = new NodeDescription("a", null, null, null, null, null, null, release);
    swarm.in(world -> world.node("a", new DescribeNode(host)));
    swarm.service("web", ports, List.of());
    swarm.task("t", "web", "a");
    swarm.reaches("t", TaskState.RUNNING);
  }

  private Map<String, List<String>> askedAfterApplying() {
    nodes.onNetworksApplied(swarm.view(), NODE);
    nodes.probe(swarm.view(), Set.of());
    return prober.asked();
  }

  private boolean seemsRebooted() {
    prober.replies("a", Reply.PORT_CLOSED);
    nodes.probe(swarm.view(), Set.of(NODE));
    assertThat(prober.asked()).isEqualTo(Map.of("a", List.of("t")));
    return nodes.hasRebooted(swarm.view(), NODE);
  }

  @Test
  void aHostWhosePortWasOpenAndIsClosedHasRebooted() {
    runs(Release.CURRENT, 1);
    assertThat(askedAfterApplying()).hasSize(1);
    assertThat(askedAfterApplying()).as("a node that is well is asked only once").isEmpty();
    assertThat(nodes.hasRebooted(swarm.view(), NODE)).isFalse();
    assertThat(seemsRebooted()).isTrue();
  }

  @Test
  void aPortThatWasClosedUnderARunningDaemonSaysNothing() {
    runs(Release.CURRENT, 1);
    prober.replies("a", Reply.PORT_CLOSED);
    askedAfterApplying();
    assertThat(seemsRebooted()).isFalse();
  }

  @Test
  void aNodeWithoutOverlaysNeedsNoOpenPort() {
    runs(Release.CURRENT, 0);
    assertThat(askedAfterApplying()).isEmpty();
    assertThat(seemsRebooted()).isFalse();
  }

  @Test
  void theFirewallOfAnEarlierReleaseMayRejectProbes() {
    runs(Release.V0_2, 1);
    assertThat(seemsRebooted()).isFalse();
  }
}
