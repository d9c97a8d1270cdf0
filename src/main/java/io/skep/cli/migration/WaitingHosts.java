package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import io.skep.ca.JoinToken;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.migration.Inventory;
import io.skep.model.UrlText;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells the first manager which hosts are ready to move, before anything stops. A worker cannot
 * write to Docker Swarm, and firewalls allow no other way. But it can attach a container to a
 * network, which the manager sees. The container ends after seconds unless it is started again, so
 * a command that has been killed does not count. The network is named after the token and the
 * address, so neither does a command that could not join.
 */
record WaitingHosts(ApiClient engine) {
  private static final String PREFIX = "skep-migration-";
  private static final Duration SIGNAL = Duration.ofSeconds(10);

  static boolean isOwnNetwork(String name) {
    return name.matches(PREFIX + "[0-9a-f]{12}");
  }

  private static String networkName(String token, ControlPort manager) {
    return PREFIX + JoinToken.fingerprint(token + manager).substring(0, 12);
  }

  /** On the first manager: waits until all these nodes have signalled. */
  void await(SavedSwarm saved, List<Inventory.Node> nodes, Progress progress) {
    ControlPort manager = ControlPort.at(saved.firstNode().manager());
    Map<String, String> networks = new HashMap<>();
    nodes.forEach(
        node -> networks.put(node.id(), network(networkName(saved.token(node), manager))));
    Map<String, Long> seen = new HashMap<>();
    String attachments = "/tasks?filters=" + UrlText.encode("{\"runtime\":[\"attachment\"]}");
    progress.require(
        Progress.NO_LIMIT,
        () -> {
          long now = System.nanoTime();
          for (JsonNode task : engine.get(attachments)) {
            String node = task.path("NodeID").asText();
            if (task.at("/Spec/Networks").findValuesAsText("Target").contains(networks.get(node))) {
              seen.put(node, now);
            }
          }
          seen.values().removeIf(time -> now - time > SIGNAL.toNanos() / 2);
          List<String> absent =
              nodes.stream()
                  .filter(node -> !seen.containsKey(node.id()))
                  .map(Inventory.Node::hostname)
                  .toList();
          return absent.isEmpty()
              ? absent
              : List.of("'skep migrate join' on " + String.join(", ", absent));
        });
  }

  /** Returns the id of a network, which is created if need be. */
  private String network(String name) {
    if (!networks().contains(name)) {
      engine.post(
          "/networks/create",
          ApiClient.JSON
              .createObjectNode()
              .put("Name", name)
              .put("Driver", "overlay")
              .put("Attachable", true)
              .put("Internal", true));
    }
    return engine.get("/networks/" + name + "?scope=swarm").path("Id").asText();
  }

  /** On the first manager: removes the networks. */
  void removeNetworks() {
    networks()
        .forEach(name -> engine.call(Method.DELETE, "/networks/" + name + "?scope=swarm", ""));
  }

  private List<String> networks() {
    return engine
        .get("/networks")
        .valueStream()
        .map(network -> network.path("Name").asText())
        .filter(WaitingHosts::isOwnNetwork)
        .toList();
  }

  /** On another host: signals until the returned thread is interrupted. */
  Thread signal(String token, ControlPort manager) {
    HostPrograms programs = new HostPrograms(engine);
    programs.remove();
    ObjectNode request =
        ApiClient.JSON.createObjectNode().put("Image", programs.image()).put("StopSignal", "KILL");
    request.putArray("Cmd").add("sleep").add(Long.toString(SIGNAL.toSeconds()));
    request
        .withObject("/HostConfig")
        .put("NetworkMode", networkName(token, manager))
        .set("Mounts", HostPrograms.mounts());
    String container = engine.post("/containers/create", request).path("Id").asText();
    return Thread.ofPlatform().daemon().start(() -> keepStarting(container));
  }

  private void keepStarting(String container) {
    while (!Thread.currentThread().isInterrupted()) {
      try {
        Progress.pause(Duration.ofSeconds(1));
        engine.call(Method.POST, "/containers/" + container + "/start", "");
      } catch (CommandFailed expected) {
        // It runs already, or the network is not there yet.
      }
    }
  }
}
