package io.skep.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What {@code skep timeline} takes for a failure, and how much it can arrange. */
final class TimelineCommandTest {
  @Test
  void aRollbackThatPausesIsAFailure() {
    assertThat(TimelineCommand.isFailure("rollback_started -> rollback_paused  (why)")).isTrue();
  }

  @Test
  void theWordsOfAUserAreNoFailure() {
    assertThat(TimelineCommand.isFailure("updated: env LINK up -> down (revision 2)")).isFalse();
  }

  @Test
  void aDayOfRestartsIsOneChain() {
    int length = 50_000;
    List<JsonNode> events = new ArrayList<>();
    for (int index = 1; index <= length; index++) {
      ObjectNode event = JsonNodeFactory.instance.objectNode();
      event.put("index", index).put("cause", "event:" + (index - 1));
      event.put("time", "2026-01-01T00:00:00Z").putObject("told").put("subject", "web.1");
      events.add(event);
    }

    List<String> lines = TimelineCommand.lines(events);

    assertThat(lines).hasSize(length);
    assertThat(lines.getLast()).matches("  50000  \\S+ \\S+ {22}web.1");
  }
}
