package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Waits on the gossip among Docker Swarm's engines, which their overlay networks depend on. {@link
 * Progress#await} polls until its list is empty; on a timeout it returns what is missing.
 */
record EngineGossip(ApiClient engine, Progress progress) {
  static final int PORT = 7946;

  private static final Duration LEAVE_TURN_TIMEOUT = Duration.ofSeconds(8);

  /** Over a minute, which is how long an engine that found no peer waits before it retries. */
  private static final Duration PEERS_TIMEOUT = Duration.ofSeconds(90);

  /**
   * Makes the host with the highest address leave last. An engine whose last peer leaves at the
   * same moment holds the gossip port until it restarts, and so loses overlay networking.
   */
  void awaitTurnToLeave(String address) {
    Optional<String> _ =
        progress.await(
            LEAVE_TURN_TIMEOUT,
            () -> {
              List<String> peers = peers();
              return peers.size() > 1 && peers.getLast().equals(address)
                  ? List.of("the other hosts to leave Docker Swarm")
                  : List.of();
            });
  }

  /**
   * Waits until {@code count} engines gossip. A node reports ready before that, when its tasks
   * cannot yet resolve or reach other tasks. Only the ingress network lists the peers.
   */
  void awaitPeers(int count) {
    progress
        .await(
            PEERS_TIMEOUT,
            () ->
                ingress().isPresent() && peers().size() < count
                    ? List.of("the engines to find each other on port " + PORT)
                    : List.of())
        .ifPresent(what -> progress.print("warning: no longer waiting for " + what));
  }

  private Optional<JsonNode> ingress() {
    return engine
        .get("/networks")
        .valueStream()
        .filter(network -> network.path("Ingress").asBoolean())
        .findAny();
  }

  private List<String> peers() {
    return ingress().stream()
        .map(network -> engine.get("/networks/" + network.path("Id").asText()))
        .flatMap(details -> details.path("Peers").findValuesAsText("IP").stream())
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Waits until a Docker Swarm manager gossips, because a worker that starts first retries only
   * after a minute. Skep uses the same ports, so the manager port must not serve Skep's CA.
   */
  void awaitManager(List<String> managers) {
    Optional<String> _ =
        progress.await(
            Duration.ofMinutes(1),
            () ->
                managers.stream()
                        .map(ControlPort::parse)
                        .anyMatch(
                            it ->
                                it.isListening(it.port())
                                    && it.fetchSkepRootCa().isEmpty()
                                    && it.isListening(PORT))
                    ? List.of()
                    : List.of("a manager to be back in Docker Swarm"));
  }

  /** Whether the gossip port is free, or becomes free within seconds. */
  boolean isPortFree() {
    return progress
        .await(
            Duration.ofSeconds(3),
            () -> {
              try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(PORT));
                return List.of();
              } catch (IOException e) {
                return List.of("port " + PORT);
              }
            })
        .isEmpty();
  }
}
