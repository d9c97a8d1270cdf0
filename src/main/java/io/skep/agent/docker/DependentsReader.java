package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.Inventory.Link;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the containers that depend on given local networks, or share a namespace with given
 * containers (the owners). Each dependency is a {@link Link}, unrelated to {@code --link}. {@code
 * containers} is the response of {@code /containers/json?all=1}.
 */
record DependentsReader(EngineApi api, List<JsonNode> containers) {
  private static final String CONTAINER_MODE_PREFIX = "container:";

  /** Returns the dependencies on the given networks, on the owners, and on the owners' networks. */
  List<Link> read(List<String> requestedNetworks, List<FoundContainer> owners) {
    Set<String> networks = new HashSet<>(requestedNetworks);
    containers.stream()
        .filter(
            listed -> owners.stream().anyMatch(it -> it.id().equals(listed.path("Id").asText())))
        .flatMap(DependentsReader::networksOf)
        .forEach(networks::add);
    if (networks.isEmpty() && owners.isEmpty()) {
      return List.of();
    }
    networks.retainAll(userNetworks());
    List<Link> links = new ArrayList<>();
    for (JsonNode listed : containers) {
      if (!EngineNetworks.isEndedTask(listed)) {
        String name = ContainerReader.parseListed(listed).name();
        String service = listed.path("Labels").path(TaskLabels.SERVICE_NAME).asText();
        networksOf(listed)
            .filter(networks::contains)
            .forEach(network -> links.add(new Link(name, service, network, "")));
        namespaceOwners(listed, owners)
            .forEach(it -> links.add(new Link(name, service, "", it.id())));
      }
    }
    return links.stream().limit(Inventory.MAX_CONTAINERS).toList();
  }

  /** Returns the names of the networks that users have created directly on the engine. */
  private List<String> userNetworks() {
    return new EngineNetworks(api)
        .all().stream()
            .filter(network -> EngineNetworks.swarmId(network).isEmpty())
            .map(EngineNetworks::name)
            .filter(name -> !name.matches("bridge|host|none|docker_gwbridge"))
            .toList();
  }

  private static Stream<String> networksOf(JsonNode listed) {
    return listed.at("/NetworkSettings/Networks").propertyStream().map(Map.Entry::getKey);
  }

  /** Returns the owners whose network, PID or IPC namespace a running container shares. */
  private Stream<FoundContainer> namespaceOwners(JsonNode listed, List<FoundContainer> owners) {
    if (owners.isEmpty() || !ContainerReader.parseListed(listed).running()) {
      return Stream.empty();
    }
    List<String> references =
        api.find("/containers/" + listed.path("Id").asText() + "/json").stream()
            .flatMap(
                found ->
                    Stream.of("NetworkMode", "PidMode", "IpcMode")
                        .map(mode -> found.path("HostConfig").path(mode).asText()))
            .filter(mode -> mode.startsWith(CONTAINER_MODE_PREFIX))
            .map(mode -> mode.substring(CONTAINER_MODE_PREFIX.length()))
            .toList();
    return owners.stream()
        .filter(
            owner ->
                references.stream()
                    .anyMatch(it -> it.equals(owner.name()) || owner.id().startsWith(it)));
  }
}
