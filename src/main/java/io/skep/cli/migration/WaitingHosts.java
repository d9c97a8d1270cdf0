package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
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
 * a command that has been killed does not count.
 */
record WaitingHosts(ApiClient engine) {
  static final String NETWORK = "skep-migration";

  private static final Duration SIGNAL = Duration.ofSeconds(10);

  /** On the first manager: waits until all these nodes have signalled. */
  void await(List<Inventory.Node> nodes, Progress progress) {
    if (nodes.isEmpty()) {
      return;
    }
    if (!hasNetwork()) {
      engine.post(
          "/networks/create",
          ApiClient.JSON
              .createObjectNode()
              .put("Name", NETWORK)
              .put("Driver", "overlay")
              .put("Attachable", true)
              .put("Internal", true));
    }
    String network = engine.get("/networks/" + NETWORK + "?scope=swarm").path("Id").asText();
    Map<String, Long> seen = new HashMap<>();
    progress.require(
        Progress.NO_LIMIT,
        () -> {
          long now = System.nanoTime();
          for (JsonNode task :
              engine.get("/tasks?filters=" + UrlText.encode("{\"runtime\":[\"attachment\"]}"))) {
            if (task.at("/Spec/Networks").findValuesAsText("Target").contains(network)) {
              seen.put(task.path("NodeID").asText(), now);
            }
          }
          seen.values().removeIf(time -> now - time > SIGNAL.toNanos() / 2);
          List<String> absent =
              nodes.stream()
                  .filter(node -> !seen.containsKey(node.id()))
                  .map(Inventory.Node::hostname)
                  .toList();
          return absent.isEmpty()
              ? List.of()
              : List.of("'skep migrate join' on " + String.join(", ", absent));
        });
  }

  /** On the first manager: removes the network, if there is one. */
  void removeNetwork() {
    if (hasNetwork()) {
      engine.call(Method.DELETE, "/networks/" + NETWORK + "?scope=swarm", "");
    }
  }

  private boolean hasNetwork() {
    return engine.get("/networks").findValuesAsText("Name").contains(NETWORK);
  }

  /** On another host: signals until the returned thread is interrupted. */
  Thread signal() {
    HostPrograms programs = new HostPrograms(engine);
    programs.remove();
    ObjectNode request =
        ApiClient.JSON.createObjectNode().put("Image", programs.image()).put("StopSignal", "KILL");
    request.putArray("Cmd").add("sleep").add(Long.toString(SIGNAL.toSeconds()));
    request
        .withObject("/HostConfig")
        .put("NetworkMode", NETWORK)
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
