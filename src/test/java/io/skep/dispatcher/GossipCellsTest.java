package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodeId;
import io.skep.protocol.Frame;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GossipCellsTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private final GossipCells cells = new GossipCells();

  private List<NodeId> report(NodeId node, boolean alone, NodeId... missing) {
    return cells.recordReport(
        node, new Frame.Neighbours(1, node.value() + ":7946", alone, List.of(missing)));
  }

  @Test
  void theFirstNodeOfACellIsItsSeedUntilItsSessionEnds() {
    assertThat(cells.seedMessage(1).seed()).isNull();
    assertThat(report(A, true)).containsExactly(A);
    assertThat(report(B, true)).as("may have connected before there was a seed").containsExactly(B);
    assertThat(report(B, true)).isEmpty();
    assertThat(cells.seedMessage(1).seed()).isEqualTo("a:7946");
    assertThat(cells.seedMessage(2).seed()).isNull();
    assertThat(cells.forget(A)).containsExactly(B);
    assertThat(cells.seedMessage(1).seed()).isEqualTo("b:7946");
  }

  @Test
  void aSeedThatIsAloneGivesWayToANodeWithCompany() {
    report(A, true);
    assertThat(report(B, false)).containsExactly(A, B);
    assertThat(cells.seedMessage(1).seed()).isEqualTo("b:7946");
  }

  @Test
  void aSeedThatTheOthersMissIsReplacedBeforeItsSessionEnds() {
    report(A, false);
    report(B, false);
    assertThat(report(B, false, A)).containsExactly(A, B);
    assertThat(cells.seedMessage(1).seed()).isEqualTo("b:7946");
  }
}
