package io.skep.migration.compose;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;

/**
 * The objects of a swarm as the Docker API returns them, keyed by name.
 *
 * @param networkNames network names by ID, including the predefined networks that services use
 * @param volumes the cluster volumes, which refer to their secrets by name
 */
public record SwarmObjects(
    SortedMap<String, JsonNode> services,
    SortedMap<String, JsonNode> networks,
    SortedMap<String, JsonNode> configs,
    Map<String, String> networkNames,
    SortedMap<String, JsonNode> volumes) {
  /** Returns a service's network attachments. Old clients put them outside the task template. */
  public static JsonNode attachments(JsonNode spec) {
    JsonNode inTemplate = spec.at("/TaskTemplate/Networks");
    return inTemplate.isEmpty() ? spec.path("Networks") : inTemplate;
  }

  String networkName(JsonNode attachment) {
    return Objects.requireNonNull(networkNames.get(attachment.path("Target").asText()));
  }
}
