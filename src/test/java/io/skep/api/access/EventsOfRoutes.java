package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.RequestTarget;
import io.skep.api.record.RecordingMode;
import io.skep.model.Principal;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds the routes that change objects of the swarm against a log. */
public final class EventsOfRoutes {
  private EventsOfRoutes() {}

  /**
   * Returns the routes that promise events, but that caused none with a client as its principal.
   */
  public static List<String> missingFrom(List<JsonNode> events) {
    Set<RouteRule> seen =
        events.stream()
            .filter(event -> Principal.parse(event.path("principal").asText()).isClient())
            .filter(event -> !event.path("kind").asText().equals("refusal"))
            .filter(event -> !event.path("event").asText().equals("ApprovalRequested"))
            .map(event -> event.path("cause").asText().split(" "))
            .filter(cause -> cause.length == 3 && cause[0].startsWith("command:"))
            .flatMap(
                cause ->
                    Stream.of(
                        RouteRule.of(cause[1], RequestTarget.parse(cause[2])),
                        RouteRule.ofClusterVolumes(cause[1], RequestTarget.parse(cause[2]))))
            .collect(Collectors.toSet());
    return RouteRule.ALL.stream()
        .filter(
            rule ->
                Set.of(RecordingMode.BY_EVENTS, RecordingMode.BY_EVENTS_OR_NODE)
                    .contains(rule.recording()))
        .filter(rule -> !seen.contains(rule))
        .map(rule -> rule.method() + " /" + String.join("/", rule.path().segments()))
        .toList();
  }
}
