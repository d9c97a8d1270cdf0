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
record ContainerReuse(EngineApi api, Engine engine) {
  private static final String NETWORKS = "/NetworkSettings/Networks";

  /** The settings that depend on more than the task's spec, and that no engine can change. */
  private static final List<String> FIXED =
      List.of("NetworkMode", "PidMode", "IpcMode", "PortBindings", "Dns", "LogConfig");

  /** Returns whether the earlier container has the name now. */
  boolean reuse(String earlierId, String name) {
    JsonNode earlier = inspect(earlierId).orElse(null);
    if (earlier == null) {
      return false;
    }
    JsonNode fresh = inspect(name).orElse(null);
    if (fresh != null) {
      if (!fits(earlier, fresh)) {
        return false;
      }
      copyNetworks(fresh, earlier);
      engine.remove(fresh.path("Id").asText());
    }
    api.post(path(earlierId, "/rename"), QueryString.of("name", name), null);
    return true;
  }

  /** Whether the earlier container can stand for the new one, but for its networks. */
  static boolean fits(JsonNode earlier, JsonNode fresh) {
    Set<String> addresses = Set.copyOf(fresh.at(NETWORKS).findValuesAsText("IPv4Address"));
    Set<String> hosts = texts(fresh.at("/HostConfig/ExtraHosts")).collect(Collectors.toSet());
    return FIXED.stream()
            .allMatch(
                field ->
                    plain(earlier.path("HostConfig").path(field))
                        .equals(plain(fresh.path("HostConfig").path(field))))
        && sources(earlier).equals(sources(fresh))
        // The entry for its own service must still have its address.
        && texts(earlier.at("/HostConfig/ExtraHosts"))
            .allMatch(
                it -> hosts.contains(it) || addresses.contains(it.replaceFirst("^[^:]*:", "")));
  }

  /** An upgrade of the engine changes how it writes the default network and empty values. */
  private static String plain(JsonNode value) {
    if (value.isTextual()) {
      return value.asText().equals("default") ? "bridge" : value.asText();
    }
    return value.isEmpty() ? "" : value.toString();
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

  private Optional<JsonNode> inspect(String container) {
    return api.find(path(container, "/json"));
  }

  private static String path(String container, String rest) {
    return "/containers/" + UrlText.encode(container) + rest;
  }
}
