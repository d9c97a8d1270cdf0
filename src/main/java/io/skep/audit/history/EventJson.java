package io.skep.audit.history;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.skep.audit.difference.Difference;
import io.skep.entity.retention.HistoryEvent;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.state.LoggedEvent;
import java.io.IOException;

/** Converts events to JSON for the audit trail; encrypted ("sealed") values are masked. */
public final class EventJson {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModule(new JavaTimeModule())
          .addModule(new Jdk8Module())
          .addModule(
              new SimpleModule()
                  .addSerializer(new SealedSerializer())
                  .addSerializer(new SealedBytesSerializer()))
          .addMixIn(HistoryEvent.class, WithoutState.class)
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
          .build();

  private EventJson() {}

  /** Omits the large, internal state snapshots of the events that prune or archive history. */
  @JsonIgnoreProperties({"derived", "part"})
  private interface WithoutState {}

  private static final class SealedSerializer extends StdSerializer<Sealed> {
    SealedSerializer() {
      super(Sealed.class);
    }

    @Override
    public void serialize(Sealed value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeString(value.toString());
    }
  }

  private static final class SealedBytesSerializer extends StdSerializer<SealedBytes> {
    SealedBytesSerializer() {
      super(SealedBytes.class);
    }

    @Override
    public void serialize(SealedBytes value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeString(value.toString());
    }
  }

  /** Returns the event's metadata as JSON fields, with its content in {@code data}. */
  public static ObjectNode of(LoggedEvent event) {
    Object body = event.recorded().event();
    ObjectNode json = MAPPER.createObjectNode();
    json.put("index", event.index());
    json.put("time", event.recorded().meta().time().toString());
    json.put("principal", event.recorded().meta().principal().toString());
    if (event.recorded().meta().approver() != null) {
      json.put("approver", event.recorded().meta().approver());
    }
    json.put("kind", event.kind().toString());
    json.put("id", event.id());
    json.put("event", body.getClass().getSimpleName());
    json.put("cause", event.recorded().meta().cause().toString());
    json.set("data", toTree(body));
    return json;
  }

  /** Returns a copy of the mapper for events' {@code data}, to introspect their fields. */
  public static ObjectMapper mapper() {
    return MAPPER.copy();
  }

  public static JsonNode toTree(Object value) {
    return MAPPER.valueToTree(value);
  }

  /** Like {@link #of(LoggedEvent)}, and adds a summary for users in the field {@code told}. */
  public static ObjectNode of(LoggedEvent event, EventSummary eventSummary) {
    ObjectNode json = of(event);
    json.putObject("told")
        .put("by", eventSummary.actor())
        .put("subject", eventSummary.subject())
        .put("what", eventSummary.actionAndDetail());
    if (!eventSummary.differences().isEmpty()) {
      json.withObjectProperty("told")
          .set("differences", Difference.json(eventSummary.differences()));
    }
    return json;
  }
}
