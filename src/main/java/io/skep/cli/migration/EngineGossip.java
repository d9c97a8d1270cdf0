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
 * The gossip among the engines of Docker Swarm. An engine whose last peer leaves at the same moment
 * keeps the gossip's port until it restarts, and then has no overlay networks in any swarm.
 */
record EngineGossip(ApiClient engine, Progress progress) {
  static final int PORT = 7946;

  private static final Duration LIMIT = Duration.ofSeconds(8);

  /** An engine that has found no peer tries again after a minute. */
  private static final Duration PEERS_TIMEOUT = Duration.ofSeconds(90);

  /** Lets the host with the highest address leave after all others. */
  void awaitTurn(String address) {
    Optional<String> _ =
        progress.await(
            LIMIT,
            () -> {
              List<String> peers = peers();
              return peers.size() > 1 && peers.getLast().equals(address)
                  ? List.of("the other hosts to leave Docker Swarm")
                  : List.of();
            });
  }

  /**
   * Waits until this many engines gossip, because a node is ready before that, and its tasks would
   * neither find nor reach the others. Only the ingress network shows the peers.
   */
  void awaitPeers(int count) {
    progress
        .await(
            PEERS_TIMEOUT,
            () ->
                ingress().isPresent() && peers().size() < count
                    ? List.of("the engines to find each other on port " + PORT)
                    : List.of())
        .ifPresent(what -> progress.say("warning: no longer waiting for " + what));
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
   * A worker that starts its gossip before any manager does tries again only after a minute. The
   * port may still be Skep's until the engine has opened the control port.
   */
  void awaitManager(List<String> managers) {
    Optional<String> _ =
        progress.await(
            Duration.ofMinutes(1),
            () ->
                managers.stream()
                        .map(ControlPort::at)
                        .anyMatch(
                            it ->
                                it.listensAt(it.port())
                                    && it.rootOfSkep().isEmpty()
                                    && it.listensAt(PORT))
                    ? List.of()
                    : List.of("a manager to be back in Docker Swarm"));
  }

  /** Whether the port is free, or becomes so within seconds. */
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
