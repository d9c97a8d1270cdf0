package io.skep.daemon.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.skep.dispatcher.GossipCells;
import io.skep.model.NodeId;
import io.skep.state.LiveView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More real nodes than one cell takes, each with its own gossip, in one JVM. */
@Tag("exhaustive")
final class GossipCellsSwarmTest {
  @Test
  void everyNodeGossipsInItsCellAlsoAfterTheSeedHasGone(@TempDir Path folder) throws Exception {
    List<SwarmMember> workers = new ArrayList<>();
    try (SwarmMember leader = SwarmMember.founder(folder.resolve("m"))) {
      for (int i = 0; i < GossipCells.SIZE + 6; i++) {
        workers.add(leader.joinedBy(folder.resolve("w" + i), "Worker"));
      }
      LiveView view = leader.manager().system().view();
      List<SwarmMember> second =
          workers.stream()
              .filter(each -> GossipCells.of(view.current(), each.state().nodeId()) == 1)
              .toList();
      assertThat(second).hasSize(7);
      await()
          .atMost(Duration.ofMinutes(4))
          .untilAsserted(
              () -> assertThat(leader.membership().withoutGossip(view.current())).isEmpty());

      NodeId seed = second.getFirst().state().nodeId();
      workers.remove(second.getFirst());
      second.getFirst().close();
      workers.add(leader.joinedBy(folder.resolve("late"), "Worker"));
      await()
          .atMost(Duration.ofMinutes(4))
          .during(Duration.ofSeconds(15))
          .untilAsserted(
              () -> assertThat(leader.membership().withoutGossip(view.current())).isSubsetOf(seed));
    } finally {
      for (SwarmMember worker : workers) {
        worker.close();
      }
    }
  }
}
