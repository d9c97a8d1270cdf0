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
 * Implements {@link Engine#reuse}. The new container is the pattern for the earlier one's networks,
 * so it is removed only after they have been copied, and any step can be repeated.
 */
record ContainerSwap(EngineApi api, Engine engine) {
  private static final String NETWORKS = "/NetworkSettings/Networks";

  /** Returns the {@linkplain #outdatedSetting setting} that prevents it, if there is one. */
  Optional<String> swap(String earlierId, String name) {
    JsonNode earlier = api.find(path(earlierId, "/json")).orElse(null);
    if (earlier == null) {
      return Optional.empty();
    }
    JsonNode fresh = api.find(path(name, "/json")).orElse(null);
    if (fresh != null) {
      Optional<String> outdated = outdatedSetting(earlier, fresh);
      if (outdated.isPresent()) {
        return outdated;
      }
      copyNetworks(fresh, earlier);
      engine.remove(fresh.path("Id").asText());
    }
    api.post(path(earlierId, "/rename"), QueryString.of("name", name), null);
    return Optional.empty();
  }

  /**
   * Names a setting with which the earlier container cannot work any more. Both containers have the
   * same spec, so only what the node fills in can differ. The engine's defaults, such as its log
   * options, do not count: under Compose, too, a container keeps those that it was created with.
   */
  static Optional<String> outdatedSetting(JsonNode earlier, JsonNode fresh) {
    if (!joinedContainers(earlier).equals(joinedContainers(fresh))) {
      return Optional.of("shared namespace");
    }
    if (differ(earlier, fresh, "PortBindings")) {
      return Optional.of("published ports");
    }
    if (differ(earlier, fresh, "Dns")) {
      return Optional.of("name servers");
    }
    if (!sources(fresh).containsAll(sources(earlier))) {
      return Optional.of("mounts");
    }
    // An entry for its own service in /etc/hosts must still have its address.
    List<String> addresses = fresh.at(NETWORKS).findValuesAsText("IPv4Address");
    List<String> hosts = texts(fresh.at("/HostConfig/ExtraHosts")).toList();
    return texts(earlier.at("/HostConfig/ExtraHosts"))
        .filter(it -> !hosts.contains(it) && !addresses.contains(it.replaceFirst("^[^:]*:", "")))
        .findAny()
        .map(_ -> "address");
  }

  private static List<String> joinedContainers(JsonNode container) {
    return Stream.of("NetworkMode", "PidMode", "IpcMode")
        .map(mode -> container.path("HostConfig").path(mode).asText())
        .filter(mode -> mode.startsWith("container:"))
        .toList();
  }

  /** An upgrade of the engine changes how it writes empty values. */
  private static boolean differ(JsonNode earlier, JsonNode fresh, String field) {
    JsonNode before = earlier.path("HostConfig").path(field);
    JsonNode now = fresh.path("HostConfig").path(field);
    return !before.equals(now) && !(before.isEmpty() && now.isEmpty());
  }

  /** Returns what is mounted by name or path. The folder of a task's secrets is named after it. */
  private static Set<String> sources(JsonNode container) {
    String task = container.at("/Config/Labels").path(TaskLabels.TASK_ID).asText();
    return Stream.concat(
            container.at("/HostConfig/Mounts").findValuesAsText("Source").stream(),
            texts(container.at("/HostConfig/Binds")).map(bind -> bind.replaceFirst(":.*", "")))
        .filter(source -> !source.isEmpty())
        .map(source -> source.replace("/" + task + "/", "/"))
        .collect(Collectors.toSet());
  }

  /**
   * Connects the container anew even to the same networks, as the engine may have created them
   * again with other IDs.
   */
  private void copyNetworks(JsonNode fresh, JsonNode earlier) {
    String id = earlier.path("Id").asText();
    EngineNetworks networks = new EngineNetworks(api);
    // An overlay network gets another name on the engine when a namesake comes or goes.
    earlier
        .at(NETWORKS)
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(name -> !fresh.at(NETWORKS).has(name))
        .filter(
            name ->
                networks
                    .named(name)
                    .filter(it -> isOfUser(it, earlier.at(NETWORKS).path(name)))
                    .isEmpty())
        .forEach(name -> forget(name, id));
    for (Map.Entry<String, JsonNode> network : fresh.at(NETWORKS).properties()) {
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

  /** Whether a user has connected the container to this network of the engine's own. */
  private static boolean isOfUser(JsonNode network, JsonNode endpoint) {
    return EngineNetworks.swarmId(network).isEmpty()
        && network.path("Id").asText().startsWith(endpoint.path("NetworkID").asText());
  }

  /** Without force, the engine disconnects no container from a network that it has removed. */
  private void forget(String network, String container) {
    api.post(
        "/networks/" + UrlText.encode(network) + "/disconnect",
        QueryString.NONE,
        EngineApi.JSON.createObjectNode().put("Container", container).put("Force", true));
  }

  private static Stream<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText);
  }

  private static String path(String container, String rest) {
    return "/containers/" + UrlText.encode(container) + rest;
  }
}
