package io.skep.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.cluster.ClusterCommand.FinishRootRotation;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.cluster.ClusterEvent.RootRotationStarted;
import io.skep.entity.cluster.ClusterEvent.SwarmInitialized;
import io.skep.entity.cluster.RootRotation;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.Cause;
import io.skep.model.ClusterId;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.Sealed;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.TlsInfo;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.Specs;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A root rotation finishes when every node has a certificate of the next root, and not before. */
final class RootRotationReconcilerTest {
  private static final ClusterId SWARM = new ClusterId("swarm");
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final TlsInfo OLD = new TlsInfo("old", "subject", "old-key");
  private static final TlsInfo NEXT = new TlsInfo("next", "subject", "next-key");
  private static final TlsInfo MOVED = new TlsInfo("old", "subject", "next-key");

  private final RootRotationReconciler reconciler = new RootRotationReconciler();
  private SwarmView view = SwarmView.empty();
  private long index;

  @Test
  void withoutARotationNothingIsToBeDone() {
    swarm();
    node("n1", OLD);

    assertThat(reconciler.allKeys(view)).isEmpty();
    assertThat(plan().commands()).isEmpty();
  }

  @Test
  void theRotationWaitsForTheLastNode() {
    swarm();
    node("n1", OLD);
    node("n2", null);
    rotation();
    assertThat(reconciler.allKeys(view)).containsExactly(SWARM);
    assertThat(plan().commands()).isEmpty();

    described("n1", MOVED);
    assertThat(plan().commands()).isEmpty();

    described("n2", MOVED);
    assertThat(plan().commands())
        .containsExactly(new PlannedCommand.ToCluster(new FinishRootRotation("next-key"), index));
  }

  @Test
  void aRemovedNodeIsNotWaitedFor() {
    swarm();
    node("n1", MOVED);
    node("n2", OLD);
    rotation();

    log("node|n2", new NodeEvent.NodeRemoved());

    assertThat(plan().commands()).hasSize(1);
  }

  private Plan plan() {
    return reconciler.plan(view, SWARM, NOW);
  }

  private void swarm() {
    log(
        "swarm|swarm",
        new SwarmInitialized(
            SWARM,
            Specs.swarm("first"),
            OLD,
            new Sealed("key"),
            new Sealed("w"),
            new Sealed("m"),
            null,
            24,
            4789));
  }

  private void rotation() {
    ClusterEvent started =
        new RootRotationStarted(
            new RootRotation(
                NEXT, new Sealed("key2"), "cross", new Sealed("w2"), new Sealed("m2")));
    SwarmView before = view;
    LoggedEvent logged = log("swarm|swarm", started);
    assertThat(reconciler.affectedKeys(before, view, logged)).containsExactly(SWARM);
  }

  private void node(String id, @Nullable TlsInfo tls) {
    log(
        "node|" + id,
        new NodeEvent.NodeJoined(
            new NodeSpec(null, Map.of(), "worker", "active"),
            description(tls),
            new NodeStatus(NodeState.READY, null, "10.0.0.1"),
            null));
  }

  private void described(String id, TlsInfo tls) {
    SwarmView before = view;
    LoggedEvent logged = log("node|" + id, new NodeEvent.NodeDescribed(description(tls)));
    assertThat(reconciler.affectedKeys(before, view, logged)).containsExactly(SWARM);
  }

  private static NodeDescription description(@Nullable TlsInfo tls) {
    return new NodeDescription("host", null, null, null, tls);
  }

  private LoggedEvent log(String persistenceId, Object event) {
    index++;
    Meta meta = new Meta(NOW, Principal.system("test"), Cause.command("c", "test"));
    LoggedEvent logged = new LoggedEvent(index, persistenceId, new Recorded<>(meta, event));
    view = view.apply(logged);
    return logged;
  }
}
