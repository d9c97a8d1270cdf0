package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.UrlText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Implements {@link Engine#reuse}: the stopped container of a previous task takes over the name and
 * networks of a newly created one. The new container is removed only after its networks have been
 * copied, so that every step can be retried.
 */
record ContainerSwap(EngineApi api, Engine engine) {
  private static final String NETWORKS = "/NetworkSettings/Networks";

  /** Swaps the containers, or returns the {@linkplain #outdatedSetting setting} preventing it. */
  Optional<String> swap(String previousId, String name) {
    JsonNode previous = api.find(path(previousId, "/json")).orElse(null);
    if (previous == null) {
      return Optional.empty();
    }
    JsonNode created = api.find(path(name, "/json")).orElse(null);
    if (created != null) {
      Optional<String> outdated = outdatedSetting(previous, created);
      if (outdated.isPresent()) {
        return outdated;
      }
      copyNetworks(created, previous);
      engine.remove(created.path("Id").asText());
    }
    api.post(path(previousId, "/rename"), QueryString.of("name", name), null);
    return Optional.empty();
  }

  /**
   * Names a setting of the previous container that no longer works. Both containers have the same
   * spec, so only values that the node fills in can differ. Engine defaults, such as log options,
   * are ignored, because under Compose a container also keeps those it was created with.
   */
  static Optional<String> outdatedSetting(JsonNode previous, JsonNode created) {
    if (!sharedNamespaces(previous).equals(sharedNamespaces(created))) {
      return Optional.of("shared namespace");
    }
    if (differ(previous, created, "PortBindings")) {
      return Optional.of("published ports");
    }
    if (differ(previous, created, "Dns")) {
      return Optional.of("name servers");
    }
    if (!mountSources(created).containsAll(mountSources(previous))) {
      return Optional.of("mounts");
    }
    // An /etc/hosts entry that only the previous container has must point to its new address.
    List<String> addresses = created.at(NETWORKS).findValuesAsText("IPv4Address");
    List<String> hosts = texts(created.at("/HostConfig/ExtraHosts")).toList();
    return texts(previous.at("/HostConfig/ExtraHosts"))
        .filter(it -> !hosts.contains(it) && !addresses.contains(it.replaceFirst("^[^:]*:", "")))
        .findAny()
        .map(_ -> "address");
  }

  private static List<String> sharedNamespaces(JsonNode container) {
    return Stream.of("NetworkMode", "PidMode", "IpcMode")
        .map(mode -> container.path("HostConfig").path(mode).asText())
        .filter(mode -> mode.startsWith("container:"))
        .toList();
  }

  /** Compares a field. Empty values are equal, because their form varies by Docker version. */
  private static boolean differ(JsonNode previous, JsonNode created, String field) {
    JsonNode before = previous.path("HostConfig").path(field);
    JsonNode after = created.path("HostConfig").path(field);
    return !before.equals(after) && !(before.isEmpty() && after.isEmpty());
  }

  /** Returns the mount sources, minus the task ID that is in the path of the task's secrets. */
  private static Set<String> mountSources(JsonNode container) {
    String task = container.at("/Config/Labels").path(TaskLabels.TASK_ID).asText();
    return Stream.concat(
            container.at("/HostConfig/Mounts").findValuesAsText("Source").stream(),
            texts(container.at("/HostConfig/Binds")).map(bind -> bind.replaceFirst(":.*", "")))
        .filter(source -> !source.isEmpty())
        .map(source -> source.replace("/" + task + "/", "/"))
        .collect(Collectors.toSet());
  }

  /** Reconnects even to networks that both have, as the engine may have given them new IDs. */
  private void copyNetworks(JsonNode created, JsonNode previous) {
    String id = previous.path("Id").asText();
    EngineNetworks networks = new EngineNetworks(api);
    // Disconnect from networks that the new container lacks, unless a user connected them. An
    // overlay's name on the engine changes when a local network of that name comes or goes.
    previous
        .at(NETWORKS)
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(name -> !created.at(NETWORKS).has(name))
        .filter(
            name ->
                networks
                    .findByName(name)
                    .filter(it -> isUserNetwork(it, previous.at(NETWORKS).path(name)))
                    .isEmpty())
        .forEach(name -> forceDisconnect(name, id));
    for (Map.Entry<String, JsonNode> network : created.at(NETWORKS).properties()) {
      if (!network.getKey().matches("host|none")) {
        networks.disconnect(network.getKey(), id);
        networks.connect(
            network.getKey(),
            id,
            network
                .getValue()
                .<ObjectNode>deepCopy()
                .retain(
                    "IPAMConfig", "Links", "Aliases", "MacAddress", "DriverOpts", "GwPriority"));
      }
    }
  }

  /** Whether the endpoint is in a still existing network that the swarm does not manage. */
  private static boolean isUserNetwork(JsonNode network, JsonNode endpoint) {
    return EngineNetworks.swarmId(network).isEmpty()
        && network.path("Id").asText().startsWith(endpoint.path("NetworkID").asText());
  }

  /** Uses force, without which the engine cannot disconnect from a network that was removed. */
  private void forceDisconnect(String network, String container) {
    api.post(
        "/networks/" + UrlText.encode(network) + "/disconnect",
        QueryString.NONE,
        EngineApi.JSON.createObjectNode().put("Container", container).put("Force", true));
  }

  private static Stream<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText);
  }

  private static String path(String container, String suffix) {
    return "/containers/" + UrlText.encode(container) + suffix;
  }
}
