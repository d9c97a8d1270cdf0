package io.skep.multijvm;

import static io.skep.testbed.Wait.await;

import io.skep.testbed.ComposeTools;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Ran;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * How long people wait for {@code skep deploy} and for {@code docker compose up --wait}, each on a
 * host of its own: {@code skep bench-release [--times N] [--installed LAUNCHER]}. Needs root.
 */
public final class ReleaseBench {
  private static final Path PROJECT = Path.of("multi-jvm-tests/bench/release.yaml");
  private static final String NAME = "shop";
  private static final int PORT = 8080;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int REQUEST_TIMEOUT_MILLIS = 100;

  /** The pause before each command, in which the work of the last one ends. */
  private static final Duration REST = Duration.ofSeconds(2);

  private final Swarm swarm;
  private final EngineHost host;
  private final BenchTable table;

  private ReleaseBench(Swarm swarm, BenchTable table) {
    this.swarm = swarm;
    this.host = swarm.host(0);
    this.table = table;
  }

  /** Measures both sides in turn. */
  public static void main(String[] arguments) throws Exception {
    int times = BenchOptions.apply(arguments).times(5);
    BenchTable table = new BenchTable();
    try (Swarm skep = Swarm.start(Member.Kind.SKEP, 1, 0);
        Swarm compose = Swarm.ofHosts(Member.Kind.DOCKER, "m1")) {
      for (int round = 0; round < times; round++) {
        new ReleaseBench(skep, table).round();
        new ReleaseBench(compose, table).round();
      }
    }
    table.print("Seconds until", "Compose");
    System.exit(0);
  }

  private void round() throws IOException, InterruptedException {
    deploy("A first deployment", 1, true);
    deploy("A release of one changed line", 2, true);
    deploy("A deployment that changes nothing", 2, false);
    if (swarm.kind().isSkep()) {
      swarm.docker(0).ok("stack", "rm", NAME);
    } else {
      run("docker-compose", "-p", NAME, "down");
    }
    await().until(() -> host.docker().ok("ps", "-aq").isEmpty());
    await().until(() -> host.docker().ok("network", "ls", "-q", "-f", "name=" + NAME).isEmpty());
  }

  /** A release serves once its page answers and the engine has found its last container healthy. */
  private void deploy(String what, int release, boolean changes)
      throws IOException, InterruptedException {
    String page = "release-" + release;
    Files.writeString(
        host.folder().resolve("compose.yaml"),
        Files.readString(PROJECT).replace("release-1", page));
    Thread.sleep(REST);
    CompletableFuture<Instant> answered = new CompletableFuture<>();
    swarm.lan().outside().thread("client", () -> answered.complete(firstAnswer(page))).start();
    Instant begun = Instant.now();
    if (swarm.kind().isSkep()) {
      run(BenchOptions.launcher(), "deploy", "--yes", NAME);
    } else {
      run("docker-compose", "-p", NAME, "up", "--detach", "--wait");
    }
    Instant ended = Instant.now();
    if (changes) {
      Instant healthy = lastHealthy(begun, ended);
      Instant served = Wait.await(answered);
      add(what + " serves", begun, served.isAfter(healthy) ? served : healthy);
    }
    add(what + " has ended", begun, ended);
  }

  private void add(String row, Instant begun, Instant ended) {
    table.add(row, swarm.kind(), Duration.between(begun, ended).toNanos() / 1e9);
  }

  private Instant firstAnswer(String page) {
    while (!page().contains(page)) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return Instant.now();
  }

  private String page() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host.address(), PORT), REQUEST_TIMEOUT_MILLIS);
      socket.setSoTimeout(REQUEST_TIMEOUT_MILLIS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException notYet) {
      return "";
    }
  }

  private Instant lastHealthy(Instant since, Instant until) {
    List<String> times =
        host.docker()
            .lines(
                "events",
                "--since=" + since,
                "--until=" + until,
                "--filter=event=health_status: healthy",
                "--format={{.TimeNano}}");
    return Instant.EPOCH.plusNanos(Long.parseLong(times.getLast()));
  }

  private void run(String... command) {
    List<String> there = new ArrayList<>(List.of("env", "-C", host.folder().toString()));
    there.addAll(List.of(command));
    ProcessBuilder prepared = ComposeTools.onPath(host.inside(there));
    prepared.environment().put("DOCKER_HOST", swarm.member("m1").api().toString());
    prepared.environment().put("DOCKER_CONFIG", host.folder() + "/.docker");
    prepared.environment().put("SKEP_NO_BUILD", "1");
    Ran.of(prepared).orThrow();
  }
}
