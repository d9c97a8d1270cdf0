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
 * The training run for the daemon's start-up cache (a CDS archive). It runs a swarm for a short
 * time, so that the classes needed to start, join and take over leadership are in the cache.
 *
 * <p>Three managers run in one JVM, on loopback, with simulated containers. The host's containers
 * are not affected.
 */
public final class StartupCacheTraining {
  private static final Logger LOG = LoggerFactory.getLogger(StartupCacheTraining.class);

  /** A Compose project with common keys; the format argument is a release number. */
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

  private final Path folder;

  private StartupCacheTraining(Path folder) {
    this.folder = folder;
  }

  /**
   * Runs the training. The arguments are a directory for the nodes' data, and a timeout in seconds
   * after which the run is ended and the cache is made with what was loaded so far.
   */
  public static void main(String[] arguments) throws IOException {
    new StartupCacheTraining(begin(arguments)).play();
    System.exit(0);
  }

  /** Starts the timeout of a training run, and returns its directory. */
  private static Path begin(String[] arguments) throws IOException {
    Duration limit = Duration.ofSeconds(Long.parseLong(arguments[1]));
    CompletableFuture.delayedExecutor(limit.toSeconds(), TimeUnit.SECONDS)
        .execute(() -> give(limit));
    Path folder = Path.of(arguments[0]);
    DaemonMain.commandLine().parseArgs("daemon", "--data-dir", folder.toString());
    knock(URI.create("unix://" + folder.resolve("no-engine.sock")));
    return folder;
  }

  private static void give(Duration limit) {
    LOG.warn("the training run took longer than {}", limit);
    System.exit(0);
  }

  /** Loads the classes of the engine client, by calling an address where nothing listens. */
  private static void knock(URI nobody) throws IOException {
    try (DockerEngine engine = new DockerEngine(nobody)) {
      engine.describe();
      throw new IllegalStateException(nobody + " responded (expected: no engine)");
    } catch (EngineException expected) {
      LOG.debug("the connection failed as expected", expected);
    }
  }

  private void play() throws IOException {
    TrainingNode first = TrainingNode.start(folder, "first");
    TrainingNode second = TrainingNode.start(folder, "second");
    TrainingNode third = TrainingNode.start(folder, "third");
    first.found();
    second.join(first, "Worker");
    third.join(first, "Manager");
    first.promoteWorker();
    second.awaitManager();
    for (TrainingNode each : List.of(first, second, third)) {
      use(each);
    }
    deploy(first, 1);
    deploy(first, 2);
    first.close(); // forces a failover; the other nodes end with the JVM
    for (TrainingNode each : List.of(second, third)) {
      use(each);
    }
  }

  /** Sends the requests of {@code skep deploy}. */
  private static void deploy(TrainingNode node, int release) {
    String path = "/skep/v1/stacks/shop/deploy";
    node.post(path + "?dryRun=true", PROJECT.formatted(release));
    String id = node.post(path, PROJECT.formatted(release)).path("id").asText();
    long end = System.nanoTime() + DEPLOYMENT_TIMEOUT.toNanos();
    while (!node.get("/skep/v1/deployments/" + id).has("endedAt") && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private static void use(TrainingNode node) {
    String name = "by-" + node.name() + "-" + System.nanoTime();
    String service =
        node.post("/services/create", TrainingNode.service(name, 2)).path("ID").asText();
    node.post(
        "/services/" + service + "/update?version=" + node.version(service),
        TrainingNode.service(name, 3));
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
