package io.skep.audit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.node.NodeStatus;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeOutageTest {
  @Test
  void anOutageBeginsWhenTheNodeIsFirstDownAfterItWasReady() {
    List<LoggedEvent> log = new ArrayList<>();
    for (String state : List.of("down", "ready", "unknown", "down", "unknown", "down")) {
      long index = log.size() + 1L;
      Meta meta =
          new Meta(Instant.ofEpochSecond(index), Principal.system("dispatcher"), Cause.event(1));
      NodeEvent event = new NodeEvent.NodeStatusChanged(new NodeStatus(state, null, null));
      log.add(new LoggedEvent(index, "node|a", new Recorded<>(meta, event)));
    }
    EntityEvents events = EntityEvents.of(log);
    assertThat(NodeOutage.downSince(events, 6)).contains(Instant.ofEpochSecond(4));
    assertThat(NodeOutage.downSince(events, 3)).isEmpty();
    assertThat(NodeOutage.downSince(events, 1)).contains(Instant.ofEpochSecond(1));
  }
}
