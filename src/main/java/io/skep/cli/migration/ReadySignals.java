package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import io.skep.ca.JoinToken;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.migration.Inventory;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;

/**
 * Lets the hosts tell the manager that leads a migration that they are ready, before any task
 * stops. A worker cannot write to Docker Swarm, and firewalls allow no other channel, so it signals
 * by attaching a container to an overlay network, which the manager sees.
 *
 * <p>The container exits after seconds unless restarted, so a killed command stops signalling. The
 * network's name is a hash of the join token, the manager's address and the role, so a host with
 * wrong ones is not counted. The manager replies by creating non-attachable networks: a host
 * detects them from the error when it tries to attach.
 */
record ReadySignals(ApiClient engine) {
  private static final String PREFIX = "skep-migration-";

  /** Exists while the manager waits, and only when all the hosts' signal networks exist. */
  private static final String WAITING_NETWORK = PREFIX + "0".repeat(12);

  /** Tells hosts to detach, as Docker Swarm may never release attachments left at its shutdown. */
  private static final String STOP_NETWORK = PREFIX + "f".repeat(12);

  private static final Duration SIGNAL_DURATION = Duration.ofSeconds(10);

  static boolean isSignalNetwork(String name) {
    return name.matches(PREFIX + "[0-9a-f]{12}");
  }

  private static String networkName(String token, ControlPort manager, boolean isManager) {
    return PREFIX + JoinToken.fingerprint(token + manager + isManager).substring(0, 12);
  }

  /** On the leading manager: waits until all these nodes are signalling. */
  void await(SavedSwarm saved, List<Inventory.Node> nodes, Progress progress) {
    ControlPort manager = ControlPort.parse(saved.firstManager().manager());
    removeMatching(STOP_NETWORK::equals);
    Map<String, String> networks = new HashMap<>();
    for (Inventory.Node node : saved.inventory().nodes()) {
      if (!node.id().equals(saved.manager())) {
        networks.put(
            node.id(),
            getOrCreateNetworkId(
                networkName(saved.joinToken(node), manager, node.hasManagerRole()), true));
      }
    }
    String _ = getOrCreateNetworkId(WAITING_NETWORK, false);
    Map<String, Long> lastSeenNanos = new HashMap<>();
    String attachments = "/tasks?filters=" + UrlText.encode("{\"runtime\":[\"attachment\"]}");
    progress.awaitOrFail(
        Progress.NO_TIMEOUT,
        () -> {
          long now = System.nanoTime();
          for (JsonNode task : engine.get(attachments)) {
            String node = task.path("NodeID").asText();
            if (task.at("/Spec/Networks").findValuesAsText("Target").contains(networks.get(node))) {
              lastSeenNanos.put(node, now);
            }
          }
          lastSeenNanos.values().removeIf(time -> now - time > SIGNAL_DURATION.toNanos() / 2);
          List<String> absent =
              nodes.stream()
                  .filter(node -> !lastSeenNanos.containsKey(node.id()))
                  .map(Inventory.Node::hostname)
                  .toList();
          return absent.isEmpty()
              ? absent
              : List.of("'skep migrate join' on " + String.join(", ", absent));
        });
  }

  /** On the leading manager: tells the hosts to stop signalling, and removes the networks. */
  void stopSignals(Progress progress) {
    removeMatching(WAITING_NETWORK::equals);
    String _ = getOrCreateNetworkId(STOP_NETWORK, false);
    Optional<String> _ =
        progress.await(
            SIGNAL_DURATION.multipliedBy(3),
            () -> {
              try {
                removeMatching(name -> !name.equals(STOP_NETWORK));
                return List.of();
              } catch (CommandFailed inUse) {
                return List.of("the other hosts to get ready");
              }
            });
    removeMatching(STOP_NETWORK::equals);
  }

  private String getOrCreateNetworkId(String name, boolean attachable) {
    if (!networks().contains(name)) {
      engine.post(
          "/networks/create",
          PlainJson.MAPPER
              .createObjectNode()
              .put("Name", name)
              .put("Driver", "overlay")
              .put("Attachable", attachable)
              .put("Internal", true));
    }
    return engine.get("/networks/" + name + "?scope=swarm").path("Id").asText();
  }

  /** On the leading manager: removes the networks that an interrupted command left behind. */
  void removeNetworks() {
    removeMatching(WAITING_NETWORK::equals);
    removeMatching(_ -> true);
  }

  private void removeMatching(Predicate<String> which) {
    networks().stream()
        .filter(which)
        .forEach(name -> engine.call(Method.DELETE, "/networks/" + name + "?scope=swarm", ""));
  }

  private List<String> networks() {
    return engine
        .get("/networks")
        .valueStream()
        .map(network -> network.path("Name").asText())
        .filter(ReadySignals::isSignalNetwork)
        .toList();
  }

  /**
   * On any other host: signals until the future is cancelled. The future completes only if the
   * manager is waiting but has no network for this token, address and role.
   */
  Future<?> signal(String token, ControlPort manager, boolean isManager) {
    new HostProgramsImage(engine).remove();
    String signalContainer = createContainer(networkName(token, manager, isManager));
    String waitingProbe = createContainer(WAITING_NETWORK);
    String stopProbe = createContainer(STOP_NETWORK);
    FutureTask<?> signal =
        new FutureTask<>(
            () -> {
              while (true) {
                Progress.sleep(Duration.ofSeconds(1));
                if (networkExists(stopProbe)) {
                  String _ = tryAction(signalContainer, "stop");
                } else if (isNetworkMissing(signalContainer)
                    && networkExists(waitingProbe)
                    && isNetworkMissing(signalContainer)) {
                  return true;
                }
              }
            });
    Thread.ofPlatform().daemon().start(signal);
    return signal;
  }

  /** Creates a container that runs the host's own {@code sleep}, mounted into an empty image. */
  private String createContainer(String network) {
    ObjectNode request =
        PlainJson.MAPPER
            .createObjectNode()
            .put("Image", new HostProgramsImage(engine).image())
            .put("StopSignal", "KILL");
    request.putArray("Cmd").add("sleep").add(Long.toString(SIGNAL_DURATION.toSeconds()));
    request
        .withObject("/HostConfig")
        .put("NetworkMode", network)
        .set("Mounts", HostProgramsImage.mounts());
    return engine.post("/containers/create", request).path("Id").asText();
  }

  private boolean networkExists(String container) {
    return tryAction(container, "start").contains("not manually attachable");
  }

  /** Matches only the swarm's "not found", not that of an engine cut off from its managers. */
  private boolean isNetworkMissing(String container) {
    return tryAction(container, "start").contains("code = NotFound");
  }

  /** Starts or stops a container; returns the engine's error message, or "" on success. */
  private String tryAction(String container, String action) {
    try {
      engine.call(Method.POST, "/containers/" + container + "/" + action, "");
      return "";
    } catch (CommandFailed e) {
      return String.valueOf(e.getMessage());
    }
  }
}
