package io.skep.audit.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.entity.cluster.Branch;
import io.skep.entity.refusal.CommandRefused;
import io.skep.journal.EventNames;
import io.skep.journal.TermOpened;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each event has the attributes that CloudEvents 1.0 requires, and the data of the audit trail. */
final class CloudEventsTest {
  private static final CloudEvents ENVELOPE = new CloudEvents("/skep/swarms/abc", List.of());

  static Stream<LoggedEvent> events() {
    return Stream.of(
        event("refusal|r7", new CommandRefused("service", "web", "no")),
        event(TermOpened.PERSISTENCE_ID, new TermOpened(3, "n1")));
  }

  @ParameterizedTest
  @MethodSource("events")
  void nothingThatTheStandardRequiresIsMissing(LoggedEvent event) {
    ObjectNode json = ENVELOPE.wrap(event);
    assertThat(json.path("specversion").asText()).isEqualTo("1.0");
    assertThat(json.path("id").asText()).isEqualTo("7");
    assertThat(json.path("id").isTextual()).isTrue();
    assertThat(json.path("source").asText()).isEqualTo("/skep/swarms/abc");
    assertThat(json.path("type").asText()).matches("io\\.skep\\.[a-z-]+\\.v1");
    assertThat(json.path("data")).isEqualTo(EventJson.of(event));
  }

  @Test
  void theNewestBranchBeforeAnEventNamesIt() {
    CloudEvents twice =
        new CloudEvents("s", List.of(new Branch("a", 10, true), new Branch("b", 20, false)));
    assertThat(LongStream.of(10, 11, 20, 21).mapToObj(twice::uniqueId))
        .containsExactly("10", "a-11", "a-20", "b-21");
  }

  @Test
  void theTypeIsTheStoredNameAndTheSubjectIsTheObject() {
    ObjectNode json =
        ENVELOPE.wrap(event("refusal|r7", new CommandRefused("service", "web", "no")));
    assertThat(json.path("type").asText()).isEqualTo("io.skep.command-refused.v1");
    assertThat(json.path("subject").asText()).isEqualTo("refusal/r7");
    assertThat(json.path("time").asText()).isEqualTo("2026-12-01T10:00:00Z");
    assertThat(EventNames.all()).contains("command-refused", "term-opened", "service-created");
  }

  private static LoggedEvent event(String persistenceId, Object event) {
    Meta meta =
        new Meta(
            Instant.parse("2026-12-01T10:00:00Z"),
            Principal.system("test"),
            Cause.command("r1", "test"));
    return new LoggedEvent(7, persistenceId, new Recorded<>(meta, event));
  }
}
