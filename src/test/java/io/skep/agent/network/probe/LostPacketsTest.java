package io.skep.agent.network.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentAnswer.Path;
import io.skep.protocol.AgentQuestion.OpenPaths;
import io.skep.protocol.NetworkUpdate.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The conditions that a node derives from the periodic probes. */
final class LostPacketsTest {
  private static final Path WELL = new Path(true, 1450, true);
  private static final Path NARROW = new Path(true, 1350, false);
  private static final Path SILENT = new Path(false, 0, false);
  private static final OpenPaths PROBES =
      new OpenPaths(
          4789,
          1450,
          List.of(
              new Peer("n1", "h1", "10.0.0.1", 1, false, ""),
              new Peer("n2", "h2", "10.0.0.2", 2, false, ""),
              new Peer("n3", "h3", "10.0.0.3", 3, false, "")),
          OpenPaths.Scope.SIZES);

  private LostPackets lost = LostPackets.NONE;

  private List<String> probe(int minute, Path second, Path third) {
    long nanos = Duration.ofMinutes(minute).toNanos();
    lost = lost.next(PROBES, Map.of("n2", second, "n3", third), List.of(), nanos);
    return lost.conditions(nanos).stream().map(NodeCondition::type).toList();
  }

  @Test
  void aNodeIsNamedWhileItIsSilentTwiceInARow() {
    assertThat(probe(1, SILENT, WELL)).isEmpty();
    assertThat(probe(2, WELL, SILENT)).isEmpty();
    assertThat(probe(3, SILENT, SILENT)).containsExactly("OverlayBlocked");
    assertThat(lost.found().getFirst().message()).contains("from h3 on UDP port 4789");
    assertThat(probe(4, NARROW, SILENT)).containsExactly("OverlayBlocked", "LargePacketsLost");
    assertThat(probe(5, WELL, WELL)).isEmpty();
  }

  @Test
  void oldFindingsDoNotCount() {
    assertThat(probe(1, SILENT, NARROW)).containsExactly("LargePacketsLost");
    assertThat(lost.conditions(Duration.ofMinutes(5).toNanos())).isEmpty();
    assertThat(probe(5, SILENT, WELL)).isEmpty();
  }
}
