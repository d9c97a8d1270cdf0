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
 * Reads the events that the engine has buffered since it started, oldest first.
 *
 * <p>The engine sends them immediately, but ends the response only when its own clock has passed
 * the request's {@code until}. So a response also counts as complete after a timeout.
 */
final class PastEvents {
  /** The size of the engine's event buffer. */
  static final int KEPT = 256;

  private static final Duration COMPLETE_AFTER = Duration.ofSeconds(2);

  /** Asks for all past events; to the engine, {@code since=0} means none. */
  private static final QueryString FROM_THE_FIRST = QueryString.of("since", 1);

  private final EngineApi api;

  private sealed interface Part {}

  private record Event(JsonNode json) implements Part {}

  private record End() implements Part {}

  private record Failure(IOException why) implements Part {}

  PastEvents(EngineApi api) {
    this.api = api;
  }

  /** Returns the events about a container's start and end, up to the given time. */
  List<JsonNode> of(String container, Instant until) {
    String filters =
        "{\"container\":[\"%s\"],\"event\":[\"start\",\"kill\",\"die\",\"stop\",\"oom\"]}"
            .formatted(container);
    return read(FROM_THE_FIRST.and("until", until).and("filters", filters));
  }

  /** Returns all events, even future-dated ones. Ends early only if the buffer is full. */
  List<JsonNode> all() {
    return read(FROM_THE_FIRST);
  }

  private List<JsonNode> read(QueryString query) {
    try (Response response = api.stream(Method.GET, "/events", query, Map.of())) {
      BlockingQueue<Part> parts = new LinkedBlockingQueue<>();
      Thread.startVirtualThread(() -> receive(response, parts));
      long deadline = System.nanoTime() + COMPLETE_AFTER.toNanos();
      List<JsonNode> events = new ArrayList<>();
      while (true) {
        switch (parts.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          case Event event -> events.add(event.json());
          case Failure(JsonProcessingException why) ->
              throw EngineException.unavailable("engine: an event that is no JSON", why);
          case Failure failure -> throw api.broken(failure.why());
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

  private static void receive(Response response, BlockingQueue<Part> parts) {
    try {
      MappingIterator<JsonNode> events = EngineApi.values(response);
      for (int count = 0; count < KEPT && events.hasNextValue(); count++) {
        parts.add(new Event(events.nextValue()));
      }
      parts.add(new End());
    } catch (IOException e) {
      parts.add(new Failure(e));
    }
  }
}
