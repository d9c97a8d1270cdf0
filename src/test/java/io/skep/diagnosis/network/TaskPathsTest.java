package io.skep.diagnosis.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.TaskEnd;
import io.skep.protocol.TaskEnd.Lost;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Which ways to tasks are tried, and which of the lost ones count. */
final class TaskPathsTest {
  private static final Map<String, Peer> NODES =
      new TreeMap<>(
          Map.of(
              "n1", new Peer("n1", "h1", "10.0.0.1", 1, false, ""),
              "n2", new Peer("n2", "h2", "10.0.0.2", 2, false, "")));

  private static TaskEnd end(String node, String task, String network) {
    return new TaskEnd(node, task, network, network.isEmpty() ? "" : "10.0.1.5", "tcp", 8080);
  }

  @Test
  void aNodeTriesTheOthersInItsNetworksAndAllBehindTheMesh() {
    Map<String, List<TaskEnd>> offered = new TreeMap<>();
    offered.put("n1", List.of(end("n1", "web.1", "back"), end("n1", "web.1", "")));
    offered.put(
        "n2",
        List.of(end("n2", "db.1", "back"), end("n2", "log.1", "admin"), end("n2", "web.2", "")));
    offered.put("n3", List.of());

    assertThat(TaskPaths.probeTargets("n1", offered))
        .containsExactly(end("n2", "db.1", "back"), end("n2", "web.2", ""), end("n1", "web.1", ""));
    assertThat(TaskPaths.probeTargets("n3", offered))
        .containsExactly(end("n1", "web.1", ""), end("n2", "web.2", ""));
  }

  @Test
  void inALargeSwarmEachNodeIsTriedByAsManyAsItTries() {
    Map<String, List<TaskEnd>> offered = new TreeMap<>();
    for (int i = 0; i < 400; i++) {
      offered.put("n" + i, List.of(end("n" + i, "a", "back"), end("n" + i, "b", "back")));
    }

    Map<String, Long> tried =
        offered.keySet().stream()
            .flatMap(node -> TaskPaths.probeTargets(node, offered).stream())
            .collect(Collectors.groupingBy(TaskEnd::node, Collectors.counting()));

    assertThat(tried).hasSize(400);
    assertThat(tried.values()).containsOnly((long) TaskPaths.MAX_PROBES_PER_NODE);
  }

  @Test
  void tasksThatHaveStoppedMeanwhileAreNoFault() {
    List<Lost> lost =
        List.of(
            new Lost(end("n2", "old.1", "front"), "web.1", false),
            new Lost(end("n2", "db.1", "front"), "gone.1", false),
            new Lost(end("n2", "db.1", "back"), "web.1", true),
            new Lost(end("n2", "db.2", "back"), "web.1", true),
            new Lost(end("n2", "web.2", ""), "", false),
            new Lost(end("n9", "web.3", ""), "", false));
    Map<String, List<String>> ended = Map.of("n1", List.of("gone.1"), "n2", List.of("old.1"));

    assertThat(TaskPaths.brokenPaths(NODES, Map.of("n1", lost), ended, Map.of("back", "shop_back")))
        .extracting(
            way -> way.fault().from() + "-" + way.fault().to() + " " + way.fault().problem())
        .containsExactly(
            "h1-h2 full-sized packets between web.1 and db.1 are lost in network shop_back (tcp)",
            "h1-h2 a client of the published port 8080/tcp gets no answer from web.2");
  }
}
