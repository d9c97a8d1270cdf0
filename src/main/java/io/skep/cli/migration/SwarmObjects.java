package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.Paths;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The objects of a swarm, Docker's or Skep's, each by its name.
 *
 * @param networkNames by id, also of the predefined networks that services use
 */
public record SwarmObjects(
    SortedMap<String, JsonNode> services,
    SortedMap<String, JsonNode> networks,
    SortedMap<String, JsonNode> secrets,
    SortedMap<String, JsonNode> configs,
    List<JsonNode> nodes,
    Map<String, String> networkNames) {
  static final String STACK = "com.docker.stack.namespace";

  /** An option that the managers set themselves. */
  static final String VXLAN_IDS = "com.docker.network.driver.overlay.vxlanid_list";

  public static SwarmObjects read(ApiClient api) {
    SortedMap<String, JsonNode> services = byName(api.get("/services"), "/Spec/Name");
    SortedMap<String, JsonNode> networks =
        byName(api.get("/networks?filters=" + Paths.part("{\"scope\":[\"swarm\"]}")), "/Name");
    Map<String, String> names = new HashMap<>();
    networks.forEach((name, network) -> names.put(network.path("Id").asText(), name));
    for (JsonNode service : services.values()) {
      for (JsonNode attachment : attachments(service.path("Spec"))) {
        names.computeIfAbsent(
            attachment.path("Target").asText(),
            id -> api.get("/networks/" + id + "?scope=swarm").path("Name").asText());
      }
    }
    return new SwarmObjects(
        services,
        networks,
        byName(api.get("/secrets"), "/Spec/Name"),
        byName(api.get("/configs"), "/Spec/Name"),
        api.get("/nodes").valueStream().toList(),
        names);
  }

  /** The networks of a service; old clients have put them beside the template. */
  static JsonNode attachments(JsonNode spec) {
    JsonNode usual = spec.at("/TaskTemplate/Networks");
    return usual.isEmpty() ? spec.path("Networks") : usual;
  }

  String networkName(JsonNode attachment) {
    return Objects.requireNonNull(networkNames.get(attachment.path("Target").asText()));
  }

  private static SortedMap<String, JsonNode> byName(JsonNode objects, String pointer) {
    SortedMap<String, JsonNode> named = new TreeMap<>();
    objects.forEach(each -> named.put(each.at(pointer).asText(), each));
    return named;
  }
}
