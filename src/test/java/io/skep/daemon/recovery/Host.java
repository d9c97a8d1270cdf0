package io.skep.daemon.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.memory.Program;
import io.skep.api.http.ListenAddress;
import io.skep.daemon.DaemonMain;
import io.skep.node.SwarmState;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A machine whose daemon runs in this JVM. Its containers outlive the daemon. */
final class Host implements AutoCloseable {
  private static final Pattern JOIN = Pattern.compile("docker swarm join --token (\\S+) (\\S+)");

  final Path data;
  final InMemoryEngine engine =
      new InMemoryEngine(InstantSource.system()).withImage("a:1", Program.runsUntilStopped());
  private final String address = "127.0.0.1:" + FreePorts.next();
  private @Nullable LocalDaemon daemon;

  Host(Path data) {
    this.data = data;
  }

  Host start() {
    try {
      daemon =
          new LocalDaemon(
              data,
              ListenAddress.parse("unix://" + data + ".none"),
              _ -> engine,
              "skep.leader-wait = 2s",
              "skep.renewal { policy-interval = 500ms, retry-most = 2s }");
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    if (daemon != null) {
      daemon.close();
      daemon = null;
    }
  }

  LocalDaemon api() {
    return Objects.requireNonNull(daemon, "the daemon is stopped");
  }

  Path swarm() {
    return data.resolve("swarm");
  }

  String id() {
    return SwarmState.read(swarm()).orElseThrow().nodeId().value();
  }

  /** Sends what Docker's client sends for this command line, and returns what it would print. */
  String run(String command) {
    String own = "'ListenAddr':'%s','AdvertiseAddr':'127.0.0.1'".formatted(address);
    String last = command.substring(command.lastIndexOf(' ') + 1);
    Matcher join = JOIN.matcher(command);
    if (command.startsWith("mv ")) {
      return Ran.of(List.of(command.split(" "))).orThrow();
    } else if (command.startsWith("skep restore ")) {
      String[] arguments = command.substring("skep ".length()).split(" ");
      return LocalDaemon.run(DaemonMain.commandLine(), arguments).orThrow();
    } else if (command.startsWith("skep ")) {
      return api().skep(command.substring("skep ".length()).split(" ")).orThrow();
    } else if (join.matches()) {
      api().join(address, join.group(2), join.group(1));
      return "";
    } else if (command.matches("docker swarm join-token (worker|manager)")) {
      String role = last.equals("worker") ? "Worker" : "Manager";
      return "docker swarm join --token %s %s"
          .formatted(api().get("/swarm").at("/JoinTokens/" + role).asText(), address);
    } else if (command.matches("docker swarm init( --force-new-cluster)?")) {
      return post("/swarm/init", "{%s,'ForceNewCluster':%b}".formatted(own, !last.equals("init")));
    } else if (command.matches("docker swarm leave( --force)?")) {
      return post("/swarm/leave?force=" + last.equals("--force"), "{}");
    } else if (command.equals("docker swarm ca --rotate")) {
      update(spec -> spec.putObject("CAConfig").put("ForceRotate", System.currentTimeMillis()));
      return "";
    } else if (command.matches("docker node rm( --force)? \\w+")) {
      String path = "/nodes/" + last + "?force=" + command.contains("--force");
      return api().skep("api", "DELETE", path).orThrow();
    } else if (command.matches("docker node (demote|promote) \\w+")) {
      JsonNode node = api().get("/nodes/" + last);
      return post(
          "/nodes/%s/update?version=%s".formatted(last, node.at("/Version/Index")),
          ((ObjectNode) node.get("Spec"))
              .put("Role", command.contains(" demote ") ? "worker" : "manager")
              .toString());
    }
    throw new AssertionError("a test cannot run: " + command);
  }

  private String post(String path, String body) {
    return api().post(path, body).toString();
  }

  void update(Consumer<ObjectNode> change) {
    JsonNode swarm = api().get("/swarm");
    change.accept((ObjectNode) swarm.get("Spec"));
    post("/swarm/update?version=" + swarm.at("/Version/Index"), swarm.get("Spec").toString());
  }

  /** What {@code skep health} says of one component. */
  String health(String part) {
    return LocalDaemon.json(api().skep("health", "--json").out()).at("/parts/" + part).asText();
  }

  /** The IDs of the containers that run here. */
  List<String> containers() {
    return engine.containers().stream()
        .filter(each -> each.phase() == ContainerView.Phase.RUNNING)
        .map(ContainerView::id)
        .toList();
  }
}
