package io.skep.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.external.files.Directories;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Measures how long an image takes from the manager that has built it to three workers, by Skep and
 * through Debian's {@code docker-registry}: {@code skep bench-images [ROUNDS [containerd]]}. Each
 * gets images of its own, they take turns, and medians are printed. Needs root.
 */
public final class ImageBench {
  private static final int WORKERS = 3;
  private static final int MEGABYTES = 500;
  private static final int CHANGES = 5;
  private static final Duration LIMIT = Duration.ofMinutes(10);
  private static final String STACK =
      """
      {"readAs": "stack", "compose": {"x-skep-images": {"built": ["shop"]}, "services": {"web": {
        "image": "shop", "command": ["sleep", "9999"], "stop_signal": "SIGKILL",
        "deploy": {"mode": "global", "placement": {"constraints": ["node.role == worker"]},
                   "update_config": {"parallelism": 0, "monitor": "1ms"}}}}}}
      """;

  private final Swarm swarm =
      Swarm.ofHosts(
          Member.Kind.SKEP,
          IntStream.rangeClosed(0, WORKERS).mapToObj(i -> "images" + i).toArray(String[]::new));
  private final List<EngineHost> hosts = swarm.hosts();
  private final List<SkepDaemon> daemons = swarm.daemons();
  private final Map<String, List<Double>> seconds = new HashMap<>();
  private final String registry = hosts.getFirst().address() + ":5000";

  private ImageBench() {}

  /** Runs all of it, with three rounds unless another number is given. */
  public static void main(String[] arguments) throws Exception {
    ImageBench bench = new ImageBench();
    try {
      bench.start(List.of(arguments).contains("containerd"));
      bench.run(arguments.length == 0 ? 3 : Integer.parseInt(arguments[0]));
    } finally {
      bench.swarm.close();
    }
    System.exit(0);
  }

  private void start(boolean containerd) throws IOException {
    for (int i = 0; i <= WORKERS; i++) {
      EngineHost host = hosts.get(i);
      Path busybox = host.folder().resolve("busybox.tar");
      host.docker().ok("save", "-o", busybox.toString(), "busybox");
      host.stopEngine();
      host.startEngine(
          containerd
              ? List.of("--insecure-registry", registry, "--feature", "containerd-snapshotter")
              : List.of("--insecure-registry", registry));
      host.docker().ok("load", "-i", busybox.toString());
      SkepDaemon daemon = daemons.get(i);
      daemon.asInstalled();
      daemon.restart();
    }
    swarm.init();
    IntStream.rangeClosed(1, WORKERS).forEach(swarm::join);
    Path folder = hosts.getFirst().folder();
    Path config =
        Files.writeString(
            folder.resolve("registry.yml"),
            "{version: 0.1, storage: {filesystem: {rootdirectory: %s/registry}}, http: {addr: '%s'}}"
                .formatted(folder, registry));
    hosts
        .getFirst()
        .inside(List.of("docker-registry", "serve", config.toString()))
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("registry.log").toFile())
        .start();
  }

  private void run(int rounds) throws Exception {
    round(MEGABYTES / 10); // Warms up.
    String small = memory();
    seconds.clear();
    for (int i = 0; i < rounds; i++) {
      round(MEGABYTES);
    }
    System.out.println("| Image | Push and pull, s | Skep, s | Ratio | Skep's plan, s |");
    System.out.println("|---|---|---|---|---|");
    for (String kind : List.of("new", "changed")) {
      double peer = median("registry " + kind);
      double own = median("skep " + kind);
      System.out.printf(
          Locale.ROOT,
          "| %s | %.2f | %.2f | %.2f | %.2f |%n",
          kind,
          peer,
          own,
          own / peer,
          median("plan " + kind));
    }
    System.out.printf(
        "Peak memory of the daemons, MiB: %s with %d MB, %s with %d MB%n",
        small, MEGABYTES / 10, memory(), MEGABYTES);
  }

  private void round(int megabytes) throws Exception {
    Path own = context(megabytes);
    Path peer = context(megabytes);
    for (int change = 0; change <= CHANGES; change++) {
      String kind = change == 0 ? " new" : " changed";
      build(own, "shop");
      note("skep" + kind, deploy(kind));
      build(peer, registry + "/peer");
      note("registry" + kind, pushAndPull());
    }
    Directories.delete(own);
    Directories.delete(peer);
  }

  private void note(String what, double time) {
    seconds.computeIfAbsent(what, _ -> new ArrayList<>()).add(time);
  }

  /** Half of the large layer is random, and half is the JDK's files, which can be compressed. */
  private Path context(int megabytes) throws IOException {
    Path folder = Files.createTempDirectory(hosts.getFirst().folder(), "context");
    String script =
        """
        cd %s; mkdir files; head -c %2$d /dev/urandom >files/random
        tar -cf - -C %3$s . | head -c %2$d | split -b 100000 -a 4 - files/part-
        printf 'FROM busybox\\nCOPY files /files\\n' >Dockerfile
        """
            .formatted(folder, megabytes * 500_000L, System.getProperty("java.home"));
    Ran.of(LIMIT, List.of("sh", "-ec", script)).orThrow();
    Ran.of(LIMIT, building(folder, folder.getFileName().toString())).orThrow();
    Directories.delete(folder.resolve("files"));
    Files.writeString(
        folder.resolve("Dockerfile"), "FROM " + folder.getFileName() + "\nCOPY app /\n");
    return folder;
  }

  private ProcessBuilder building(Path folder, String name) {
    ProcessBuilder build =
        hosts.getFirst().docker().prepare("build", "-q", "-t", name, folder.toString());
    build.environment().put("DOCKER_BUILDKIT", "0");
    return build;
  }

  /** The last layer has 1 MB. */
  private void build(Path folder, String name) throws IOException {
    byte[] app = new byte[1_000_000];
    ThreadLocalRandom.current().nextBytes(app);
    Files.write(folder.resolve("app"), app);
    Ran.of(LIMIT, building(folder, name)).orThrow();
    Ran.of(LIMIT, List.of("sync")).orThrow();
  }

  /**
   * Lasts from the start of the deployment until it says that the nodes have the image. The plan is
   * timed apart, as a deployment from a registry has one too.
   */
  private double deploy(String kind) throws Exception {
    Api api = new Api(daemons.getFirst().uri(), LIMIT);
    long asked = System.nanoTime();
    String id = api.send("POST", "/skep/v1/stacks/shop/deploy", STACK).ok().path("id").asText();
    note("plan" + kind, since(asked));
    long began = System.nanoTime();
    Callable<JsonNode> state = () -> api.get("/skep/v1/deployments/" + id).ok();
    await(state, it -> it.at("/images/0/state").asText().equals("done") || it.has("endedAt"));
    double took = since(began);
    JsonNode end = await(state, it -> it.has("endedAt"));
    if (!end.path("state").asText().equals("succeeded")) {
      throw new IllegalStateException(end.toString());
    }
    return took;
  }

  private static JsonNode await(Callable<JsonNode> state, Predicate<JsonNode> done) {
    return Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(40))
        .atMost(LIMIT)
        .until(state, done);
  }

  /** Goes through the engines' API, so that no client has to start. The pulls run side by side. */
  private double pushAndPull() {
    long began = System.nanoTime();
    call(hosts.getFirst(), "/images/" + registry + "/peer/push?tag=latest");
    hosts.stream()
        .skip(1)
        .map(
            host ->
                CompletableFuture.runAsync(
                    () -> call(host, "/images/create?tag=latest&fromImage=" + registry + "/peer"),
                    Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
    return since(began);
  }

  private static void call(EngineHost host, String path) {
    try {
      Answer answer =
          new Api(host.engineUri(), LIMIT)
              .send("POST", path, "", Map.of("X-Registry-Auth", "e30="));
      if (answer.status() != 200 || answer.text().contains("\"error")) {
        throw new IllegalStateException(path + ": " + answer.text());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the largest resident size so far of the manager and of each worker. */
  private String memory() throws IOException {
    List<Long> sizes = new ArrayList<>();
    for (SkepDaemon daemon : daemons) {
      String status =
          Files.readString(Path.of("/proc/" + daemon.running().orElseThrow().pid() + "/status"));
      sizes.add(Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+).*", "$1")) / 1024);
    }
    return sizes.toString();
  }

  private static double since(long began) {
    return (System.nanoTime() - began) / 1e9;
  }

  private double median(String what) {
    List<Double> sorted = Objects.requireNonNull(seconds.get(what)).stream().sorted().toList();
    return sorted.get(sorted.size() / 2);
  }
}
