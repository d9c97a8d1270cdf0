package io.skep.api.event;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.Json;
import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A change of a swarm object, with the fields that {@code docker events} shows. {@code source} is
 * the event in Skep's log from which it is derived; null if there is none.
 */
public record SwarmEvent(
    String type,
    String action,
    String id,
    Map<String, String> attributes,
    Instant time,
    @Nullable LoggedEvent source) {

  public static final String SCOPE = "swarm";

  public SwarmEvent {
    attributes = Map.copyOf(attributes);
  }

  SwarmEvent withNameOnly() {
    return new SwarmEvent(
        type, action, id, Map.of("name", attributes.getOrDefault("name", "")), time, source);
  }

  long timeNano() {
    return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
  }

  ByteString jsonLine() {
    ObjectNode event = JsonNodeFactory.instance.objectNode();
    event.put("Type", type).put("Action", action);
    ObjectNode actor = event.putObject("Actor").put("ID", id);
    ObjectNode sortedAttributes = actor.putObject("Attributes");
    new TreeMap<>(attributes).forEach(sortedAttributes::put);
    event.put("scope", SCOPE).put("time", time.getEpochSecond()).put("timeNano", timeNano());
    return Json.line(event);
  }
}
