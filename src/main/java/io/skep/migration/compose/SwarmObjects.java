package io.skep.migration.compose;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;

/**
 * The objects of a swarm as its API shows them, each by its name.
 *
 * @param networkNames by id, also of the predefined networks that services use
 * @param volumes the cluster volumes, with the names of their secrets
 */
public record SwarmObjects(
    SortedMap<String, JsonNode> services,
    SortedMap<String, JsonNode> networks,
    SortedMap<String, JsonNode> configs,
    Map<String, String> networkNames,
    SortedMap<String, JsonNode> volumes) {
  /** The networks of a service; old clients have put them beside the template. */
  public static JsonNode attachments(JsonNode spec) {
    JsonNode usual = spec.at("/TaskTemplate/Networks");
    return usual.isEmpty() ? spec.path("Networks") : usual;
  }

  String networkName(JsonNode attachment) {
    return Objects.requireNonNull(networkNames.get(attachment.path("Target").asText()));
  }
}
