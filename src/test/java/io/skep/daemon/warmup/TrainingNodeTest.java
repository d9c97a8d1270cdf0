package io.skep.daemon.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The nodes of a training run share one address. */
final class TrainingNodeTest {
  @Test
  void noTwoNodesGetTheSameRaftPort() throws IOException {
    List<Integer> ports = new ArrayList<>();
    for (int node = 0; node < 200; node++) {
      ports.add(new NodePorts(TrainingNode.freePort()).raft());
    }
    assertThat(ports).doesNotHaveDuplicates();
  }
}
