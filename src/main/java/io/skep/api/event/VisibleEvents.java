package io.skep.api.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Kind;
import io.skep.access.Topic;
import io.skep.api.http.Json;
import io.skep.audit.history.EventVisibility;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Filters {@code docker events} down to the events that a client may see. */
record VisibleEvents(EventVisibility visibility) {
  private static final String SERVICE_ID_LABEL = "com.docker.swarm.service.id";
  private static final String BLOCKING_DISPATCHER = "pekko.actor.default-blocking-io-dispatcher";

  /** Keeps only the name if the client may not see the object as it was before the event. */
  Source<SwarmEvent, NotUsed> filterSwarmEvents(Source<SwarmEvent, NotUsed> all) {
    return visibility.permissions().isUnrestricted()
        ? all
        : all.via(
            Flow.<SwarmEvent>create()
                .filter(event -> event.source() != null && visibility.canSee(event.source()))
                .map(
                    event ->
                        event.source() != null && visibility.canSeeBeforeAndAfter(event.source())
                            ? event
                            : event.withNameOnly())
                .withAttributes(ActorAttributes.dispatcher(BLOCKING_DISPATCHER)));
  }

  /** Filters the Docker Engine's events, each a line of JSON. */
  Source<ByteString, NotUsed> filterEngineEvents(Source<ByteString, NotUsed> all) {
    return visibility.permissions().isUnrestricted()
        ? all
        : all.via(
            Flow.<ByteString>create()
                .filter(this::canSee)
                .withAttributes(ActorAttributes.dispatcher(BLOCKING_DISPATCHER)));
  }

  private boolean canSee(ByteString line) {
    JsonNode event;
    try {
      event = Json.tree(line);
    } catch (IOException malformed) {
      throw new UncheckedIOException("an event of the engine is no JSON", malformed);
    }
    String service = event.at("/Actor/Attributes").path(SERVICE_ID_LABEL).asText();
    return switch (event.path("Type").asText()) {
      case "container" ->
          service.isEmpty()
              ? canSeeAll(Kind.CONTAINER)
              : visibility.canSeeService(
                  service, Instant.EPOCH.plusNanos(event.path("timeNano").asLong()));
      case "image" -> canSeeAll(Kind.IMAGE);
      case "volume" -> canSeeAll(Kind.VOLUME);
      case "network" -> canSeeAll(Kind.NETWORK) && canSeeAll(Kind.CONTAINER);
      default -> false;
    };
  }

  /** Whether the client may see events of this kind about objects with unknown (null) labels. */
  private boolean canSeeAll(Kind kind) {
    return visibility.permissions().canSee(Topic.of(kind, null));
  }
}
