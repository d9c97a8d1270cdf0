package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.model.UrlText;
import io.skep.model.socket.LoneEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The containers of a host that are no tasks. They keep running through a migration, but lose the
 * swarm's networks when their host leaves.
 *
 * @param api the engine under Docker Swarm, and the daemon under Skep
 */
record PlainContainers(ApiClient api) {
  static final String TASK = "com.docker.swarm.task.id";

  /**
   * A container in a network of the swarm.
   *
   * @param endpoint its aliases, fixed addresses and options there
   */
  record Attachment(String container, String name, String network, JsonNode endpoint) {}

  private Stream<JsonNode> all() {
    return api.get("/containers/json?all=1")
        .valueStream()
        .filter(it -> !it.path("Labels").has(TASK) && !it.path("Labels").has(HostPrograms.LABEL));
  }

  private static String name(JsonNode container) {
    return container.at("/Names/0").asText().replaceFirst("^/", "");
  }

  /** Returns a warning about those that will see an engine without a swarm, if there are any. */
  Stream<String> loneEngineWarning() {
    String names =
        all()
            .filter(
                container -> {
                  Map<String, String> labels = new TreeMap<>();
                  container
                      .path("Labels")
                      .forEachEntry((key, value) -> labels.put(key, value.asText()));
                  return LoneEngine.isSeenBy(
                      labels, container.path("Mounts").findValuesAsText("Source"));
                })
            .map(PlainContainers::name)
            .sorted()
            .collect(Collectors.joining(", "));
    return names.isEmpty()
        ? Stream.empty()
        : Stream.of(
            "These containers on this host mount the engine's socket, and will see no swarm until"
                + " they are created again through Skep: "
                + names);
  }

  List<Attachment> attachments() {
    Set<String> local =
        api.get("/networks")
            .valueStream()
            .filter(network -> !network.path("Scope").asText().equals("swarm"))
            .map(network -> network.path("Name").asText())
            .collect(Collectors.toSet());
    List<Attachment> attachments = new ArrayList<>();
    all()
        .filter(
            it ->
                it.at("/NetworkSettings/Networks")
                    .propertyStream()
                    .anyMatch(each -> !local.contains(each.getKey())))
        .forEach(
            container -> {
              String id = container.path("Id").asText();
              networks(id)
                  .forEachEntry(
                      (network, settings) -> {
                        if (!local.contains(network)) {
                          ObjectNode endpoint = settings.deepCopy();
                          endpoint.retain("Aliases", "IPAMConfig", "DriverOpts");
                          attachments.add(new Attachment(id, name(container), network, endpoint));
                        }
                      });
            });
    return attachments;
  }

  private JsonNode networks(String container) {
    return api.get("/containers/" + container + "/json").at("/NetworkSettings/Networks");
  }

  /** Takes stopped containers out of their networks, as leaving does only for those that run. */
  void detachStopped(List<Attachment> attachments) {
    for (Attachment each : attachments) {
      JsonNode container = api.get("/containers/" + each.container() + "/json");
      if (!container.at("/State/Running").asBoolean()) {
        try {
          api.post(path(each, "disconnect"), request(each).put("Force", true));
        } catch (CommandFailed expected) {
          // The engine does not know the network, and finds the new one by its name.
        }
      }
    }
  }

  /** Connects the containers again, and returns what is still lacking. */
  List<String> attach(List<Attachment> attachments) {
    Set<String> present = all().map(it -> it.path("Id").asText()).collect(Collectors.toSet());
    List<String> lacking = new ArrayList<>();
    for (Attachment each : attachments) {
      try {
        if (present.contains(each.container()) && !networks(each.container()).has(each.network())) {
          api.post(path(each, "connect"), request(each).set("EndpointConfig", each.endpoint()));
        }
      } catch (CommandFailed e) {
        lacking.add(
            "container %s in network %s (%s)"
                .formatted(each.name(), each.network(), e.getMessage()));
      }
    }
    return lacking;
  }

  private static String path(Attachment attachment, String action) {
    return "/networks/" + UrlText.encode(attachment.network()) + "/" + action;
  }

  private static ObjectNode request(Attachment attachment) {
    return ApiClient.JSON.createObjectNode().put("Container", attachment.container());
  }
}
