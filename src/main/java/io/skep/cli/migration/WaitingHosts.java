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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Tells the first manager which hosts are ready to move, before anything stops. A worker cannot
 * write to Docker Swarm, and firewalls allow no other way. But it can attach a container to a
 * network, which the manager sees. The container ends after seconds unless it is started again, so
 * a command that has been killed does not count. The network is named after the token and the
 * address, so neither does a command that could not join. Such a command learns of its mistake from
 * one more network, which is created last.
 */
record WaitingHosts(ApiClient engine) {
  private static final String PREFIX = "skep-migration-";
  private static final String LAST = PREFIX + "0".repeat(12);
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
    for (Inventory.Node node : saved.inventory().nodes()) {
      if (!node.id().equals(saved.manager())) {
        networks.put(node.id(), network(networkName(saved.token(node), manager)));
      }
    }
    String _ = network(LAST);
    Set<String> mistaken = new HashSet<>();
    Map<String, Long> seen = new HashMap<>();
    String attachments = "/tasks?filters=" + UrlText.encode("{\"runtime\":[\"attachment\"]}");
    progress.require(
        Progress.NO_LIMIT,
        () -> {
          long now = System.nanoTime();
          for (JsonNode task : engine.get(attachments)) {
            String node = task.path("NodeID").asText();
            List<String> targets = task.at("/Spec/Networks").findValuesAsText("Target");
            if (targets.contains(networks.get(node))) {
              seen.put(node, now);
              mistaken.remove(node);
            } else if (targets.stream().anyMatch(networks::containsValue)) {
              mistaken.add(node);
            }
          }
          seen.values().removeIf(time -> now - time > SIGNAL.toNanos() / 2);
          List<String> absent =
              nodes.stream()
                  .filter(node -> !seen.containsKey(node.id()))
                  .map(
                      node ->
                          node.hostname()
                              + (mistaken.contains(node.id())
                                  ? " (it was given the token of another role)"
                                  : ""))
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

  /**
   * On another host: signals until the result is cancelled. That completes by itself if the manager
   * waits, but not for this token and address.
   */
  Future<?> signal(String token, ControlPort manager) {
    new HostPrograms(engine).remove();
    String own = container(networkName(token, manager), SIGNAL);
    String probe = container(LAST, Duration.ZERO);
    FutureTask<?> signal =
        new FutureTask<>(
            () -> {
              do {
                Progress.pause(Duration.ofSeconds(1));
              } while (!(lacksNetwork(own) && starts(probe) && lacksNetwork(own)));
              return true;
            });
    Thread.ofPlatform().daemon().start(signal);
    return signal;
  }

  private String container(String network, Duration life) {
    ObjectNode request =
        ApiClient.JSON
            .createObjectNode()
            .put("Image", new HostPrograms(engine).image())
            .put("StopSignal", "KILL");
    request.putArray("Cmd").add("sleep").add(Long.toString(life.toSeconds()));
    request
        .withObject("/HostConfig")
        .put("NetworkMode", network)
        .set("Mounts", HostPrograms.mounts());
    return engine.post("/containers/create", request).path("Id").asText();
  }

  private boolean starts(String container) {
    return start(container).isEmpty();
  }

  /** Only the swarm's own word counts, not that of an engine which has lost its managers. */
  private boolean lacksNetwork(String container) {
    return start(container).contains("code = NotFound");
  }

  /** Starts a container; returns the engine's refusal, or nothing. */
  private String start(String container) {
    try {
      engine.call(Method.POST, "/containers/" + container + "/start", "");
      return "";
    } catch (CommandFailed e) {
      return String.valueOf(e.getMessage());
    }
  }
}
