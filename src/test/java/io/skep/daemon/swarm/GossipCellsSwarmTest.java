package io.skep.daemon.swarm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.dispatcher.GossipCells;
import io.skep.model.NodeId;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** More real nodes than one cell takes, each with its own gossip, in one JVM. */
@Tag("exhaustive")
final class GossipCellsSwarmTest {

  /** Waits until each node reaches the nodes of its cell, and no others. */
  private static void awaitCells(SwarmMember leader, List<SwarmMember> workers) {
    SwarmView view = leader.manager().system().view().current();
    Collection<List<SwarmMember>> cells =
        Stream.concat(Stream.of(leader), workers.stream())
            .collect(Collectors.groupingBy(each -> GossipCells.cellOf(view, each.state().nodeId())))
            .values();
    for (List<SwarmMember> cell : cells) {
      List<NodeId> ids = cell.stream().map(each -> each.state().nodeId()).toList();
      await()
          .untilAsserted(
              () ->
                  cell.forEach(
                      each ->
                          assertThat(each.membership().gossip().reachable())
                              .hasSameElementsAs(ids)));
    }
  }

  @Test
  void everyNodeGossipsInItsCellAlsoAfterTheSeedHasGone(@TempDir Path folder) throws Exception {
    List<SwarmMember> workers = new ArrayList<>();
    try (SwarmMember leader = SwarmMember.founder(folder.resolve("m"))) {
      for (int i = 0; i < GossipCells.MAX_CELL_WORKERS + 6; i++) {
        workers.add(leader.joinedBy(folder.resolve("w" + i), "Worker"));
      }
      LiveView view = leader.manager().system().view();
      List<SwarmMember> second =
          workers.stream()
              .filter(each -> GossipCells.cellOf(view.current(), each.state().nodeId()) == 1)
              .toList();
      assertThat(second).hasSize(7);
      awaitCells(leader, workers);

      NodeId seed = second.getFirst().state().nodeId();
      workers.remove(second.getFirst());
      second.getFirst().close();
      workers.add(leader.joinedBy(folder.resolve("late"), "Worker"));
      awaitCells(leader, workers);
      await()
          .untilAsserted(
              () ->
                  assertThat(leader.membership().gossip().unreachableNodes(view.current()))
                      .isSubsetOf(seed));
    } finally {
      for (SwarmMember worker : workers) {
        worker.close();
      }
    }
  }
}
