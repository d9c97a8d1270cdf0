package io.skep.api.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.history.CloudEvents;
import io.skep.audit.history.EventJson;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.journal.EventNames;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.LoggedEvent;
import io.skep.testbed.LocalDaemon;
import io.skep.testdata.RandomRecords;
import io.skep.testdata.Seeds;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Events of every type, with random content, are written as the document says. */
final class EventSchemasTest {
  private static final int SAMPLES = 12;
  private static final JsonNode DOCUMENT = OpenApi.build();
  private static final StrictSchemas SCHEMAS = new StrictSchemas(DOCUMENT);

  private final RandomRecords random = new RandomRecords(Seeds.generator(1));

  @Test
  void everyTypeOfEventFitsItsSchema() {
    CloudEvents envelope = new CloudEvents("/skep/swarms/a", List.of());
    Set<String> names = new TreeSet<>();
    Set<String> types = new TreeSet<>();
    for (EntityKind kind : EntityKind.values()) {
      for (Class<?> type : EventNames.ofKind(kind).values()) {
        for (int sample = 0; sample < SAMPLES; sample++) {
          LoggedEvent event = event(kind, type);
          JsonNode json = envelope.wrap(event);
          assertThat(faults("CloudEvent", json)).as("%s", json).isEmpty();
          names.add(EventNames.of(event.recorded().event()));
          types.add(json.at("/data/event").asText());
        }
      }
    }
    assertThat(names).isEqualTo(EventNames.all());
    assertThat(DOCUMENT.at("/components/schemas/Event/properties/event/enum"))
        .map(JsonNode::asText)
        .containsExactlyInAnyOrderElementsOf(types);
  }

  @Test
  void theDataOfAnotherTypeDoNotFit() {
    ObjectNode json = EventJson.of(event(EntityKind.SERVICE, ServiceCreated.class));
    assertThat(faults("Event", json)).isEmpty();
    assertThat(faults("Event", json.deepCopy().put("event", "ServiceRemoved"))).isNotEmpty();
    assertThat(faults("Event", json.deepCopy().put("event", "ServiceInvented"))).isNotEmpty();
    assertThat(faults("Event", json.deepCopy().put("kind", "node"))).isNotEmpty();
  }

  private LoggedEvent event(EntityKind kind, Class<?> type) {
    Meta meta = new Meta(Instant.EPOCH, Principal.user("root", 0), Cause.event(6));
    return new LoggedEvent(7, kind.persistenceId("a"), new Recorded<>(meta, random.next(type)));
  }

  /** Takes the value as a client would read it. */
  private static List<String> faults(String schema, JsonNode value) {
    return SCHEMAS.faults("/components/schemas/" + schema, LocalDaemon.json(value.toString()));
  }
}
