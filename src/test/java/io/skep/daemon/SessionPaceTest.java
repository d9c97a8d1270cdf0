package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.daemon.manager.SessionPeers.Manager;
import io.skep.daemon.manager.SessionPeers.Worker;
import io.skep.entity.node.NodeCommand;
import io.skep.model.NodeId;
import io.skep.protocol.Frame;
import io.skep.testbed.RealTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pace of heartbeats, against the silence that an agent bears by default. */
@Tag("exhaustive")
@Tag("alone")
@RealTimeouts
final class SessionPaceTest extends SessionBench {
  @Test
  void heartbeatsFollowTheSizeOfTheSwarmWithoutLossOfTheSession() {
    Manager m1 = manager("m1");
    Worker w1 = readyWorkerOfNewLeader(m1);
    List<Frame.Managers> heard = List.copyOf(w1.heard);
    List<NodeId> others = IntStream.range(0, 200).mapToObj(i -> new NodeId("other" + i)).toList();

    others.forEach(this::join);
    // Longer than the agent normally bears the silence between two heartbeats of this pace.
    await().during(Duration.ofSeconds(8)).until(() -> w1.paces.contains(new Frame.Pace(4)));
    others.forEach(other -> commands.node(other, new NodeCommand.RemoveNode(true), user()));
    await().until(() -> w1.paces.getLast().equals(Frame.Pace.NORMAL));
    create("web");
    awaitRunning();

    assertThat(w1.paces).extracting(Frame.Pace::factor).containsExactly(2, 4, 2, 1);
    assertThat(w1.heard).isEqualTo(heard);
  }
}
