package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.model.EndpointOptions;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import io.skep.model.socket.EngineSocketMounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A host's containers that are not swarm tasks. They keep running through a migration from Docker
 * Swarm, but must be reconnected to the swarm's networks after their host leaves. {@code api} is
 * the Docker Engine's, or Skep's to connect containers to Skep's networks.
 */
record StandaloneContainers(ApiClient api) {
  static final String TASK_ID_LABEL = "com.docker.swarm.task.id";
  private static final String NETWORKS_POINTER = "/NetworkSettings/Networks";

  /** Links a container (ID and name) to a swarm network; the endpoint has aliases and addresses. */
  record Attachment(String container, String name, String network, JsonNode endpoint) {
    /** Returns the endpoint as the user requested it; empty for Skep's own gateway endpoint. */
    Optional<ObjectNode> requestedEndpoint() {
      ObjectNode requested = endpoint.deepCopy();
      if (requested.get("DriverOpts") instanceof ObjectNode options
          && options.has(EndpointOptions.ALIASES)) {
        String aliases = options.remove(EndpointOptions.ALIASES).asText();
        EndpointOptions.splitAliases(aliases).forEach(requested.putArray("Aliases")::add);
      }
      return Optional.of(requested)
          .filter(it -> !it.path("DriverOpts").has(EndpointOptions.GATEWAY));
    }
  }

  /** Lists all containers except tasks and the migration's own temporary ones. */
  private Stream<JsonNode> list() {
    return api.get("/containers/json?all=1")
        .valueStream()
        .filter(
            it ->
                !it.path("Labels").has(TASK_ID_LABEL)
                    && !it.path("Labels").has(HostProgramsImage.LABEL));
  }

  private static String name(JsonNode container) {
    return container.at("/Names/0").asText().replaceFirst("^/", "");
  }

  /** Warns of containers that mount the engine's socket, as the engine will know of no swarm. */
  Stream<String> engineSocketWarning() {
    String names =
        list()
            .filter(
                container -> {
                  Map<String, String> labels = new TreeMap<>();
                  container
                      .path("Labels")
                      .forEachEntry((key, value) -> labels.put(key, value.asText()));
                  return EngineSocketMounts.mountsEngineSocket(
                      labels, container.path("Mounts").findValuesAsText("Source"));
                })
            .map(StandaloneContainers::name)
            .sorted()
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Stream.empty()
        : Stream.of(
            "These containers on this host mount the engine's socket, and will see no swarm until"
                + " they are created again through Skep: "
                + names);
  }

  /** Lists the connections to swarm networks. The engine answers even without a leader. */
  List<Attachment> attachments() {
    Set<String> local = new HashSet<>();
    Map<String, String> swarmNames = new HashMap<>();
    for (JsonNode network : api.get("/networks")) {
      String name = network.path("Name").asText();
      JsonNode labels = network.path("Labels");
      if (labels.has("io.skep.network.id")) {
        swarmNames.put(name, labels.path("io.skep.network.name").asText(name));
      } else if (!network.path("Scope").asText().equals("swarm")) {
        local.add(name);
      }
    }
    List<Attachment> attachments = new ArrayList<>();
    for (JsonNode container : list().toList()) {
      String id = container.path("Id").asText();
      for (Map.Entry<String, JsonNode> each : inspect(id).at(NETWORKS_POINTER).properties()) {
        if (!local.contains(each.getKey())) {
          ObjectNode endpoint = each.getValue().deepCopy();
          attachments.add(
              new Attachment(
                  id,
                  name(container),
                  swarmNames.getOrDefault(each.getKey(), each.getKey()),
                  endpoint.retain("Aliases", "IPAMConfig", "DriverOpts")));
        }
      }
    }
    return attachments;
  }

  private JsonNode inspect(String container) {
    return api.get("/containers/" + container + "/json");
  }

  /** A running container must have an endpoint: the engine also lists failed connections. */
  static boolean isConnected(JsonNode container, String network) {
    JsonNode entry = container.at(NETWORKS_POINTER).path(network);
    return container.at("/State/Status").asText().matches("running|paused")
        ? !entry.path("EndpointID").asText().isEmpty()
        : !entry.isMissingNode();
  }

  /** Disconnects stopped containers, because leaving the swarm disconnects only running ones. */
  void detachStopped(List<Attachment> attachments) {
    for (Attachment each : attachments) {
      JsonNode container = inspect(each.container());
      if (!container.at("/State/Running").asBoolean()) {
        try {
          api.post(path(each, "disconnect"), request(each).put("Force", true));
        } catch (CommandFailed expected) {
          // Harmless: the engine does not know the old network, and will find the new one by name.
        }
      }
    }
  }

  /** Reconnects the containers, and describes each connection that failed. */
  List<String> attach(List<Attachment> attachments) {
    Set<String> existing = list().map(it -> it.path("Id").asText()).collect(Collectors.toSet());
    List<String> failures = new ArrayList<>();
    for (Attachment each : attachments) {
      try {
        if (existing.contains(each.container())
            && !isConnected(inspect(each.container()), each.network())) {
          each.requestedEndpoint().ifPresent(endpoint -> connect(each, endpoint));
        }
      } catch (CommandFailed e) {
        failures.add(
            "container %s in network %s (%s)"
                .formatted(each.name(), each.network(), e.getMessage()));
      }
    }
    return failures;
  }

  /** Starts containers that failed for lack of their network after a reboot; returns errors. */
  List<String> restartFailed(List<Attachment> attachments) {
    List<String> failures = new ArrayList<>();
    for (String id : attachments.stream().map(Attachment::container).distinct().toList()) {
      try {
        JsonNode container = inspect(id);
        if (!container.at("/State/Running").asBoolean()
            && !container.at("/State/Error").asText().isEmpty()
            && container
                .at("/HostConfig/RestartPolicy/Name")
                .asText()
                .matches("always|unless-stopped")) {
          api.call(Request.Method.POST, "/containers/" + id + "/start", "");
        }
      } catch (CommandFailed e) {
        if (e.status() != 404 || String.valueOf(e.getMessage()).contains("network")) {
          failures.add("container %.12s does not start: %s".formatted(id, e.getMessage()));
        }
      }
    }
    return failures;
  }

  /**
   * Connects a container, and retries without its old address if that is taken. The engine shows an
   * assigned address like a static one, and a task may have received it in the meantime.
   */
  private void connect(Attachment attachment, ObjectNode endpoint) {
    String path = path(attachment, "connect");
    try {
      api.post(path, request(attachment).set("EndpointConfig", endpoint));
    } catch (CommandFailed e) {
      if (!String.valueOf(e.getMessage()).matches("(?i).*(address|deadline exceeded).*")) {
        throw e;
      }
      endpoint.remove("IPAMConfig");
      api.post(path, request(attachment).set("EndpointConfig", endpoint));
    }
  }

  private static String path(Attachment attachment, String action) {
    return "/networks/" + UrlText.encode(attachment.network()) + "/" + action;
  }

  private static ObjectNode request(Attachment attachment) {
    return PlainJson.MAPPER.createObjectNode().put("Container", attachment.container());
  }
}
