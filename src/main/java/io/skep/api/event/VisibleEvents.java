package io.skep.api.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Kind;
import io.skep.access.Topic;
import io.skep.api.http.Json;
import io.skep.audit.history.EventSight;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Filters {@code docker events} down to the events that a client may see. */
record VisibleEvents(EventSight sight) {
  private static final String SERVICE = "com.docker.swarm.service.id";
  private static final String DISK = "pekko.actor.default-blocking-io-dispatcher";

  Source<SwarmEvent, NotUsed> ofSwarm(Source<SwarmEvent, NotUsed> all) {
    return sight.sight().isWhole()
        ? all
        : all.via(
            Flow.<SwarmEvent>create()
                .filter(event -> event.source() != null && sight.sees(event.source()))
                .map(
                    event ->
                        event.source() != null && sight.seesWholly(event.source())
                            ? event
                            : event.withoutChanges())
                .withAttributes(ActorAttributes.dispatcher(DISK)));
  }

  /** Filters the engine's events, each a line of JSON. */
  Source<ByteString, NotUsed> ofEngine(Source<ByteString, NotUsed> all) {
    return sight.sight().isWhole()
        ? all
        : all.via(
            Flow.<ByteString>create()
                .filter(this::sees)
                .withAttributes(ActorAttributes.dispatcher(DISK)));
  }

  private boolean sees(ByteString line) {
    JsonNode event;
    try {
      event = Json.tree(line);
    } catch (IOException malformed) {
      throw new UncheckedIOException("an event of the engine is no JSON", malformed);
    }
    String service = event.at("/Actor/Attributes").path(SERVICE).asText();
    return switch (event.path("Type").asText()) {
      case "container" ->
          service.isEmpty()
              ? seesAll(Kind.CONTAINER)
              : sight.seesService(
                  service, Instant.EPOCH.plusNanos(event.path("timeNano").asLong()));
      case "image" -> seesAll(Kind.IMAGE);
      case "volume" -> seesAll(Kind.VOLUME);
      case "network" -> seesAll(Kind.NETWORK) && seesAll(Kind.CONTAINER);
      default -> false;
    };
  }

  private boolean seesAll(Kind kind) {
    return sight.sight().sees(Topic.of(kind, null));
  }
}
