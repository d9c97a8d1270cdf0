package io.skep.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.DisplayNames;
import io.skep.model.NodeId;
import io.skep.protocol.Frame;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * All nodes are informed when a clock becomes wrong or right again, but not of each measurement.
 */
final class WrongClocksTest {
  private static final NodeId NODE = new NodeId("0fqpla2p6dkaxquii13dpnkwg");

  private final WrongClocks clocks = new WrongClocks();

  private boolean found(long millis) {
    return clocks.update(
        Map.of(NODE, Duration.ofMillis(millis)), new DisplayNames(SwarmView.empty()));
  }

  @Test
  void onlyWhatChangesIsTold() {
    assertThat(found(12_400)).isTrue();
    assertThat(found(12_600)).isFalse();
    assertThat(found(15_000)).isTrue();
    assertThat(clocks.update(Map.of(), new DisplayNames(SwarmView.empty()))).isTrue();
    assertThat(clocks.update(Map.of(), new DisplayNames(SwarmView.empty()))).isFalse();
  }

  @Test
  void theNodeIsNamedWithWhatToDo() {
    assertThat(WrongClocks.warning(new Frame.Clock(NODE, "m2", 12)))
        .startsWith("The clock of node m2 is 12 s ahead of those of the other nodes: set it");
    assertThat(WrongClocks.warning(new Frame.Clock(NODE, "m2", -3600)))
        .startsWith("The clock of node m2 is 3600 s behind those of the other nodes: set it");
  }
}
