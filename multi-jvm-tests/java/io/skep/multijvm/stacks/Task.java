package io.skep.multijvm.stacks;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.NetworkNamespace;
import io.skep.testbed.Ran;
import java.util.Map;
import java.util.TreeMap;

/**
 * A running task.
 *
 * @param task as the swarm describes it
 * @param container as the engine of its host does
 */
record Task(String host, JsonNode task, JsonNode container) {

  String id() {
    return task.path("ID").asText();
  }

  /** Its number, or in a global service the id of its node. */
  String slot() {
    return task.path(task.path("Slot").asInt() > 0 ? "Slot" : "NodeID").asText();
  }

  String containerId() {
    return container.path("Id").asText();
  }

  String shortId() {
    return containerId().substring(0, 12);
  }

  String containerName() {
    return container.path("Name").asText().substring(1);
  }

  String hostname() {
    return container.at("/Config/Hostname").asText();
  }

  /** Changes when the container is replaced or started again. */
  String life() {
    return containerId() + container.at("/State/StartedAt").asText();
  }

  /** Its address in each network, by the network's name, as the swarm's API tells it. */
  Map<String, String> addresses() {
    Map<String, String> addresses = new TreeMap<>();
    for (JsonNode each : task.path("NetworksAttachments")) {
      addresses.put(
          each.at("/Network/Spec/Name").asText(),
          each.at("/Addresses/0").asText().replaceAll("/.*", ""));
    }
    return addresses;
  }

  NetworkNamespace network(Site site) {
    return new NetworkNamespace(
        site.host(host).root().resolve("proc/" + container.at("/State/Pid") + "/ns/net"));
  }

  /** Runs a shell script in the container. */
  Ran run(Site site, String script) {
    return site.host(host).engine().run("exec", containerId(), "sh", "-c", script);
  }
}
