package io.skep.agent.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.agent.engine.EngineException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Reads the events that Docker Engine has buffered since it started, oldest first. The engine sends
 * them immediately, but ends the response only when its own clock has passed the request's {@code
 * until}. So a response also counts as complete after a timeout.
 */
final class PastEvents {
  /** The size of the engine's event buffer. */
  static final int MAX_EVENTS = 256;

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

  /** Asks for all past events; to the engine, {@code since=0} means none. */
  private static final QueryString SINCE_BEGINNING = QueryString.of("since", 1);

  private final EngineApi api;

  private sealed interface StreamItem {}

  private record Event(JsonNode json) implements StreamItem {}

  private record End() implements StreamItem {}

  private record Failure(IOException cause) implements StreamItem {}

  PastEvents(EngineApi api) {
    this.api = api;
  }

  List<JsonNode> forContainer(String container, Instant until) {
    String filters =
        "{\"container\":[\"%s\"],\"event\":[\"start\",\"kill\",\"die\",\"stop\",\"oom\"]}"
            .formatted(container);
    return read(SINCE_BEGINNING.and("until", until).and("filters", filters));
  }

  /** Returns all events, even future-dated. Waits for the timeout unless the buffer is full. */
  List<JsonNode> all() {
    return read(SINCE_BEGINNING);
  }

  private List<JsonNode> read(QueryString query) {
    try (Response response = api.stream(Method.GET, "/events", query, Map.of())) {
      BlockingQueue<StreamItem> items = new LinkedBlockingQueue<>();
      Thread.startVirtualThread(() -> receive(response, items));
      long deadline = System.nanoTime() + READ_TIMEOUT.toNanos();
      List<JsonNode> events = new ArrayList<>();
      while (true) {
        switch (items.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          case Event event -> events.add(event.json());
          case Failure(JsonProcessingException cause) ->
              throw EngineException.unavailable("engine: an event that is no JSON", cause);
          case Failure failure -> throw api.connectionFailed(failure.cause());
          case End _ -> {
            return events;
          }
          case null -> {
            return events;
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("engine: interrupted while its events were read", e);
    }
  }

  private static void receive(Response response, BlockingQueue<StreamItem> items) {
    try {
      MappingIterator<JsonNode> events = EngineApi.values(response);
      for (int count = 0; count < MAX_EVENTS && events.hasNextValue(); count++) {
        items.add(new Event(events.nextValue()));
      }
      items.add(new End());
    } catch (IOException e) {
      items.add(new Failure(e));
    }
  }
}
