package io.skep.daemon;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.network.Requirements;
import io.skep.api.control.SwarmJoinService;
import io.skep.api.health.Health;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.audit.history.DisplayNames;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.swarm.SwarmHost;
import io.skep.daemon.swarm.SwarmNode;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeState;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.spec.node.Reachability;
import io.skep.state.SwarmView;
import io.skep.state.UpgradeStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * {@code GET /skep/v1/doctor}: the parts of {@link Health}, and what does not stop this node yet
 * but needs an operator.
 */
final class Doctor {
  private static final long LEAST_FREE_BYTES = 1L << 30;
  private static final int CONNECT_MILLIS = 2_000;

  /**
   * The result of a check.
   *
   * @param status ok, warning or error
   * @param detail what was found and what to do
   */
  record Check(String check, String status, String detail) {
    static Check ok(String name, String detail) {
      return new Check(name, "ok", detail);
    }

    static Check warning(String name, String detail) {
      return new Check(name, "warning", detail);
    }

    static Check error(String name, String detail) {
      return new Check(name, "error", detail);
    }
  }

  private record Report(
      String version, boolean manager, Map<String, String> settings, List<Check> checks) {}

  private final DaemonOptions options;
  private final SwarmHost host;
  private final Health health;
  private final EngineProxy engine;
  private final Executor threads;

  Doctor(
      DaemonOptions options, SwarmHost host, Health health, EngineProxy engine, Executor threads) {
    this.options = options;
    this.host = host;
    this.health = health;
    this.engine = engine;
    this.threads = threads;
  }

  void addTo(Router.Builder routes) {
    routes.get("/skep/v1/doctor", request -> health.parts().thenApplyAsync(this::report, threads));
  }

  private ApiResponse report(Map<String, String> parts) {
    List<Check> checks = new ArrayList<>();
    parts.forEach(
        (name, words) ->
            checks.add(words.equals(Health.OK) ? well(name) : Check.error(name, words)));
    options.settings().warnings().forEach(words -> checks.add(Check.warning("settings", words)));
    checks.add(kernel());
    checks.add(disk("disk", options.dataDir()));
    host.membership()
        .ifPresent(
            node -> {
              checks.add(ports(node));
              checks.addAll(NetworkChecks.ofWorker(node));
              node.manager()
                  .map(manager -> manager.system().view().current())
                  .filter(view -> view.cluster() != null)
                  .ifPresent(
                      view -> {
                        checks.add(quorum(view));
                        checks.add(gossip(view, node.gossipPeers()));
                        checks.add(versions(UpgradeStatus.of(view)));
                        checks.addAll(NetworkChecks.ofSubnets(view));
                      });
            });
    checks.addAll(CassandraChecks.of(host));
    return ApiResponse.json(
        200,
        new Report(
            Release.CURRENT.version(),
            host.manager().isPresent(),
            options.settings().changed(),
            checks));
  }

  private Check well(String part) {
    return switch (part) {
      case "engine" -> engine();
      case "swarm" -> Check.ok(part, host.state().toString().toLowerCase(Locale.ROOT));
      case "certificate" ->
          Check.ok(
              part,
              host.membership()
                  .map(node -> "until " + node.context().credentials().notAfter())
                  .orElse(""));
      default -> Check.ok(part, "");
    };
  }

  private Check engine() {
    try {
      JsonNode info =
          Json.tree(engine.get(ApiVersion.MAXIMUM, "/info").toCompletableFuture().join().body());
      if (!info.at("/Swarm/LocalNodeState").asText("inactive").equals("inactive")) {
        return Check.warning(
            "engine",
            "The engine is itself in a Docker swarm, which uses the same ports. See \"skep import-swarm\","
                + " then run \"docker -H "
                + options.engine()
                + " swarm leave\".");
      }
      Path root = Path.of(info.path("DockerRootDir").asText());
      Check space = Files.exists(root) ? disk("engine", root) : Check.ok("engine", "");
      return new Check(
          "engine",
          space.status(),
          "Docker " + info.path("ServerVersion").asText() + ". " + space.detail());
    } catch (IOException | CompletionException e) {
      return Check.error(
          "engine",
          "The engine does not describe itself ("
              + e.getMessage()
              + "): run \"systemctl restart docker\".");
    }
  }

  private Check kernel() {
    try {
      Optional<SwarmNode> node = host.membership();
      return (node.isPresent() ? node.get().networkTrouble() : Requirements.missing())
          .map(
              why ->
                  Check.error(
                      "kernel",
                      "No overlay networks: "
                          + why
                          + ". The daemon needs root, and \"apt install iproute2 iptables nftables\"."))
          .orElse(Check.ok("kernel", "Linux " + System.getProperty("os.version")));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(503, "this daemon is stopping");
    }
  }

  private static Check disk(String name, Path folder) {
    long free = folder.toFile().getUsableSpace();
    String words = "%d MiB are free in %s".formatted(free >> 20, folder);
    return free >= LEAST_FREE_BYTES
        ? Check.ok(name, words)
        : Check.warning(
            name,
            "Only "
                + words
                + ": make room, see \"docker system df\" and the setting skep.retention.");
  }

  /** Connects to the ports of the managers that this node needs. */
  private Check ports(SwarmNode node) {
    Set<String> addresses = new TreeSet<>(node.state().managers());
    node.manager()
        .ifPresent(
            manager -> {
              addresses.clear(); // the stored ones may be of former managers
              SwarmJoinService.managers(manager.system().view())
                  .forEach(each -> addresses.add(each.address()));
              manager.system().managers().members().forEach(each -> addresses.add(each.address()));
            });
    List<String> closed =
        addresses.stream()
            .map(each -> CompletableFuture.supplyAsync(() -> refusal(each), threads))
            .toList()
            .stream()
            .flatMap(each -> each.join().stream())
            .toList();
    return closed.isEmpty()
        ? Check.ok("ports", String.join(", ", addresses))
        : Check.error(
            "ports",
            "This node does not reach "
                + String.join(", ", closed)
                + ": run \"systemctl start skep\" there, or open these TCP ports in the firewall.");
  }

  private static Optional<String> refusal(String address) {
    URI uri = URI.create("tcp://" + address);
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), CONNECT_MILLIS);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(address + " (" + e.getMessage() + ")");
    }
  }

  private static Check quorum(SwarmView view) {
    List<ManagerStatus> all =
        view.nodes().values().stream()
            .map(node -> node.value().managerStatus())
            .filter(Objects::nonNull)
            .toList();
    return quorum(
        all.size(),
        all.stream().filter(each -> Reachability.REACHABLE.is(each.reachability())).count());
  }

  static Check quorum(long all, long reachable) {
    String words =
        "%d of %d managers are reachable, %d more may fail"
            .formatted(reachable, all, Math.max(0, reachable - all / 2 - 1));
    if (reachable < all) {
      return Check.error(
          "quorum",
          words
              + ": see \"docker node ls\", then start the others or run \"docker node demote NODE\".");
    }
    return all % 2 == 1
        ? Check.ok("quorum", words)
        : Check.warning("quorum", words + ", as with one fewer: run \"docker node promote NODE\".");
  }

  private static Check gossip(SwarmView view, Set<NodeId> reached) {
    DisplayNames names = new DisplayNames(view);
    List<String> apart =
        view.nodes().entrySet().stream()
            .filter(each -> NodeState.READY.is(each.getValue().value().status().state()))
            .map(Map.Entry::getKey)
            .filter(id -> !reached.contains(id))
            .map(names::node)
            .toList();
    return apart.isEmpty() || view.nodes().size() == 1
        ? Check.ok("gossip", "")
        : Check.warning(
            "gossip",
            "No gossip with "
                + String.join(", ", apart)
                + ", so their failures are noticed late: open 7946/tcp between all nodes.");
  }

  static Check versions(UpgradeStatus upgrade) {
    String versions =
        upgrade.nodes().stream()
            .map(UpgradeStatus.NodeRelease::version)
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    if (versions.contains(",") || !upgrade.behind().isEmpty()) {
      return Check.warning(
          "versions", "Nodes run Skep " + versions + ": \"skep upgrade\" shows which to upgrade.");
    }
    return upgrade.format() < upgrade.newest()
        ? Check.warning(
            "versions",
            "All nodes are upgraded: run \"skep upgrade finish\" once you will not go back.")
        : Check.ok("versions", "Skep " + versions);
  }
}
