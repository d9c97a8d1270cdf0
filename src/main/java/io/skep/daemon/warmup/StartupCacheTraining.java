package io.skep.daemon.warmup;

import io.skep.agent.docker.DockerEngine;
import io.skep.agent.engine.EngineException;
import io.skep.daemon.DaemonMain;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The training run for the Skep daemon's start-up cache (a CDS archive). It briefly runs a swarm,
 * so that the classes needed to start, join and take over leadership are in the cache. Three
 * managers run in one JVM, on loopback, with simulated containers; the host's are not affected.
 */
public final class StartupCacheTraining {
  private static final Logger LOG = LoggerFactory.getLogger(StartupCacheTraining.class);

  /** The body of a deploy request, with common Compose keys; %d is a release number. */
  private static final String PROJECT =
      """
      {"readAs": "compose", "allowPending": true, "compose": {
        "volumes": {"data": {}},
        "services": {
          "db": {"image": "training:1", "restart": "always", "command": ["a"],
                 "healthcheck": {"test": ["NONE"], "interval": "1s"},
                 "volumes": [{"type": "volume", "source": "data", "target": "/data"}],
                 "deploy": {"update_config": {"monitor": "1ms"}}},
          "web": {"image": "training:1", "environment": {"RELEASE": "%d"},
                  "ports": [{"target": 80, "published": "8080"}],
                  "depends_on": {"db": {"condition": "service_started"}},
                  "deploy": {"update_config": {"monitor": "1ms"}}}}}}
      """;

  private static final Duration DEPLOYMENT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Path directory;

  private StartupCacheTraining(Path directory) {
    this.directory = directory;
  }

  /** Takes a data directory, and a timeout in seconds that ends the run but still makes a cache. */
  public static void main(String[] arguments) throws IOException {
    new StartupCacheTraining(prepare(arguments)).run();
    System.exit(0);
  }

  /** Starts the timeout, loads the CLI and engine classes, and returns the data directory. */
  private static Path prepare(String[] arguments) throws IOException {
    Duration timeout = Duration.ofSeconds(Long.parseLong(arguments[1]));
    CompletableFuture.delayedExecutor(timeout.toSeconds(), TimeUnit.SECONDS)
        .execute(() -> exitOnTimeout(timeout));
    Path directory = Path.of(arguments[0]);
    DaemonMain.commandLine().parseArgs("daemon", "--data-dir", directory.toString());
    loadEngineClient(URI.create("unix://" + directory.resolve("no-engine.sock")));
    return directory;
  }

  private static void exitOnTimeout(Duration timeout) {
    LOG.warn("the training run took longer than {}", timeout);
    System.exit(0);
  }

  /** Loads the classes of the engine client, by calling an address where nothing listens. */
  private static void loadEngineClient(URI unusedAddress) throws IOException {
    try (DockerEngine engine = new DockerEngine(unusedAddress)) {
      engine.describe();
      throw new IllegalStateException(unusedAddress + " responded (expected: no engine)");
    } catch (EngineException expected) {
      LOG.debug("the connection failed as expected", expected);
    }
  }

  private void run() throws IOException {
    TrainingNode first = TrainingNode.start(directory, "first");
    TrainingNode second = TrainingNode.start(directory, "second");
    TrainingNode third = TrainingNode.start(directory, "third");
    first.initSwarmWithService();
    second.join(first, "Worker");
    third.join(first, "Manager");
    first.promoteWorker();
    second.awaitManager();
    for (TrainingNode each : List.of(first, second, third)) {
      sendCommonRequests(each);
    }
    deploy(first, 1);
    deploy(first, 2);
    first.close(); // forces a failover; the other nodes end with the JVM
    for (TrainingNode each : List.of(second, third)) {
      sendCommonRequests(each);
    }
  }

  /** Sends the requests of {@code skep deploy}. */
  private static void deploy(TrainingNode node, int release) {
    String path = "/skep/v1/stacks/shop/deploy";
    node.post(path + "?dryRun=true", PROJECT.formatted(release));
    String id = node.post(path, PROJECT.formatted(release)).path("id").asText();
    long deadline = System.nanoTime() + DEPLOYMENT_TIMEOUT.toNanos();
    while (!node.get("/skep/v1/deployments/" + id).has("endedAt")
        && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private static void sendCommonRequests(TrainingNode node) {
    String name = "by-" + node.name() + "-" + System.nanoTime();
    String service =
        node.post("/services/create", TrainingNode.serviceSpec(name, 2)).path("ID").asText();
    node.post(
        "/services/" + service + "/update?version=" + node.serviceVersion(service),
        TrainingNode.serviceSpec(name, 3));
    node.post("/secrets/create", "{\"Name\":\"%s\",\"Data\":\"c2VjcmV0\"}".formatted(name));
    for (String path :
        List.of(
            "/swarm",
            "/nodes",
            "/services",
            "/tasks",
            "/secrets",
            "/networks",
            "/skep/v1/events",
            "/skep/v1/health",
            "/skep/v1/metrics",
            "/skep/v1/why/service/" + service)) {
      node.get(path);
    }
    node.delete("/services/" + service);
  }
}
