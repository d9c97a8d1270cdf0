package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.Default;
import io.skep.model.Release;
import io.skep.node.StoredDefaults;
import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code skep try-upgrade LAUNCHER [raft|cassandra]}: three managers and a worker of the version
 * with this launcher are upgraded, go back, and are upgraded for good, while a client writes. The
 * managers of 0.1.0 are first upgraded together, the only way in which they keep their containers.
 */
public final class Upgrade {
  /** Releases before 0.4.0 have no CarrierWatchdog, so with two carriers a start can deadlock. */
  static final String MORE_CARRIERS = "-Djdk.virtualThreadScheduler.parallelism=16";

  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final int WORKER = 3;

  private final Swarm swarm;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger sent = new AtomicInteger();

  /** The containers that must keep running; null while they may be replaced. */
  private @Nullable List<String> kept;

  private volatile int away;

  private Upgrade(Swarm swarm) {
    this.swarm = swarm;
  }

  /** Runs it; needs root. */
  public static void main(String[] arguments) {
    assertThat(arguments)
        .as("the launcher of the previous version, and optionally the journal or \"networks\"")
        .hasSizeBetween(1, 2);
    String journal = arguments.length == 2 ? arguments[1] : "raft";
    assertThat(journal).as("the journal").isIn("raft", "cassandra", "networks");
    if (journal.equals("networks")) {
      NetworkUpgrade.run(Path.of(arguments[0]).toAbsolutePath());
      return;
    }
    Member.Kind kind = journal.equals("cassandra") ? Member.Kind.CASSANDRA : Member.Kind.SKEP;
    try (Swarm swarm = Swarm.ofHosts(kind, "m0", "m1", "m2", "w")) {
      try {
        new Upgrade(swarm).run(Path.of(arguments[0]).toAbsolutePath());
      } catch (RuntimeException | AssertionError e) {
        printLogs(swarm);
        throw e;
      }
    }
  }

  /** The logs are deleted with the hosts. */
  private static void printLogs(Swarm swarm) {
    for (int node = 0; node <= WORKER; node++) {
      try {
        OUT.printf("== %s%n%s", swarm.host(node).name(), swarm.daemon(node).log());
      } catch (UncheckedIOException e) {
        OUT.println("no log: " + e.getMessage());
      }
    }
  }

  private void run(Path previous) {
    for (SkepDaemon daemon : swarm.daemons()) {
      daemon.environment("SKEP_NO_AOT", "1");
      // Up to 0.2.0, a pause of 2.5 s on a busy machine costs a node its tasks.
      // A daemon without its start-up cache can also need longer than the usual restart grace.
      daemon.environment(
          "SKEP_JAVA_OPTS", "-Dskep.nodes.quiet=1m -Dskep.nodes.restart-grace=3m " + MORE_CARRIERS);
      daemon.install(previous);
      daemon.restart();
    }
    swarm.docker(0).ok("swarm", "init", "--advertise-addr", swarm.host(0).address());
    swarm.docker(0).ok("swarm", "update", "--dispatcher-heartbeat", "1m");
    List.of(1, 2, WORKER).forEach(swarm::join);
    List.of("m1", "m2").forEach(this::promote);
    awaitWell();
    swarm
        .docker(0)
        .ok(
            "service|create|-q|--name=web|--mode=global|--mount=src=state,dst=/d|busybox|sh|-c|touch /d/file; exec sleep 10000"
                .split("[|]"));
    kept = containers();
    // 0.1.0 has no --version, and as leader it replaces the tasks of a daemon that restarts.
    boolean isFirst = Ran.of(List.of(previous.toString(), "--version")).exit() != 0;
    if (isFirst) {
      upgradeTogether();
      roll("upgraded", null, WORKER);
      OUT.println("no container was replaced");
      kept = null;
    }
    try (ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor()) {
      var _ = client.scheduleWithFixedDelay(this::write, 0, 200, TimeUnit.MILLISECONDS);
      if (!isFirst) {
        roll("upgraded", null, WORKER);
        awaitWorkersDefaults(previous);
        roll("upgraded", null, 0, 1, 2);
      }
      useNewFeatures(isFirst);
      roll("back", previous, WORKER, 0, 1, 2);
      roll("upgraded", null, WORKER, 0, 1);
      assertThat(whyNotFinished()).contains("not upgraded yet: ");
      await()
          .untilAsserted(
              () -> {
                // A leader of 0.1.0 records no versions, so an upgraded manager has to lead.
                if (swarm.docker(0).ok("node", "inspect", "m2").contains("\"Leader\": true")) {
                  roll("restarted", previous, 2);
                }
                assertThat(whyNotFinished()).contains("not upgraded yet: m2 (");
              });
      roll("upgraded", null, 2);
      OUT.print(swarm.daemon(2).skep("upgrade", "finish").orThrow());
    }
    assertThat(swarm.daemon(0).skep("upgrade").orThrow()).contains("It keeps the defaults of");
    swarm.daemon(0).skep("upgrade", "defaults", "--yes").orThrow();
    await()
        .untilAsserted(
            () ->
                assertThat(swarm.daemon(WORKER).dataFolder().resolve("swarm/defaults"))
                    .hasContent("" + Default.NEWEST));
    swarm.daemon(2).skep("subscription", "create", "late").orThrow();
    for (SkepDaemon daemon : managers()) {
      assertThat(daemon.docker().lines("config", "ls", "--format", "{{.Name}}"))
          .containsAll(acknowledged);
    }
    await()
        .untilAsserted(
            () ->
                assertThat(swarm.daemon(0).skep("data", "volumes", "--no-sizes").out().lines())
                    .as("the volumes have their records")
                    .filteredOn(line -> line.matches("state +\\S+ +filled .*"))
                    .hasSize(swarm.hosts().size()));
    requireSameContainers();
    // On a busy machine, a pause of the leader can end the sessions that the checks need.
    await().untilAsserted(() -> OUT.print(swarm.daemon(1).skep("doctor").orThrow()));
    OUT.printf(
        "%d of %d writes were acknowledged; none is lost%s%n",
        acknowledged.size(), sent.get(), isFirst ? "" : ", no container was replaced");
  }

  /** Promotes one at a time: on a busy machine, releases have left one of two a worker for long. */
  private void promote(String name) {
    DockerCli docker = swarm.docker(0);
    docker.ok("node", "promote", name);
    await()
        .untilAsserted(
            () ->
                assertThat(
                        docker.lines("node", "ls", "--format", "{{.Hostname}}/{{.ManagerStatus}}"))
                    .containsAnyOf(name + "/Reachable", name + "/Leader"));
  }

  /** Whatever is allowed before the end of the upgrade must leave the way back open. */
  private void useNewFeatures(boolean isFirst) {
    DockerCli docker = swarm.docker(0);
    docker.ok("network", "create", "--driver", "overlay", "--attachable", "shared");
    docker.ok("exec", docker.lines("ps", "-q").getFirst(), "true");
    List<Ran> tried =
        List.of(
            swarm.daemon(0).skep("subscription", "create", "early"),
            docker.run("run", "--rm", "--network", "shared", "busybox", "true"));
    for (Ran each : tried) {
      if (isFirst) {
        assertThat(each.err()).contains("skep upgrade finish");
      } else {
        each.orThrow();
      }
    }
    assertThat(swarm.daemon(0).skep("upgrade").orThrow()).contains("Nodes can go back");
  }

  private void upgradeTogether() {
    managers().forEach(daemon -> daemon.install(null));
    managers().stream()
        .map(daemon -> Thread.ofPlatform().start(daemon::stop))
        .toList()
        .forEach(stopping -> await().until(() -> !stopping.isAlive()));
    managers().forEach(SkepDaemon::restart);
    awaitWell();
    requireSameContainers();
    OUT.println("all managers are upgraded together");
  }

  private List<SkepDaemon> managers() {
    return swarm.daemons().subList(0, WORKER);
  }

  private String whyNotFinished() {
    return swarm.daemon(0).skep("upgrade", "finish").err();
  }

  private List<String> containers() {
    return swarm.hosts().stream().map(host -> host.docker().ok("ps", "-q")).toList();
  }

  private void roll(String words, @Nullable Path launcher, int... nodes) {
    for (int node : nodes) {
      away = node;
      swarm.daemon(node).install(launcher);
      swarm.daemon(node).stop();
      swarm.daemon(node).restart();
      awaitWell();
      OUT.printf(
          "%s is %s; %d writes so far%n", swarm.host(node).name(), words, acknowledged.size());
      requireSameContainers();
    }
  }

  /** An upgraded worker has the defaults of a leader that is too old to name them. */
  private void awaitWorkersDefaults(Path previous) {
    String version = Ran.of(List.of(previous.toString(), "--version")).orThrow();
    int expected =
        (version.contains(Release.V0_4.version()) ? Release.V0_4 : Release.V0_3).format();
    Path directory = swarm.daemon(WORKER).dataFolder().resolve("swarm");
    await()
        .untilAsserted(
            () -> assertThat(new StoredDefaults(directory).format()).isEqualTo(expected));
  }

  private void requireSameContainers() {
    if (kept == null) {
      return;
    }
    assertThat(containers())
        .as(
            () ->
                swarm
                    .daemon(0)
                    .skep("log", "--since", "1h")
                    .out()
                    .lines()
                    .filter(line -> !line.contains("config"))
                    .collect(Collectors.joining("\n")))
        .isEqualTo(kept);
  }

  private void awaitWell() {
    for (SkepDaemon daemon : managers()) {
      await()
          .untilAsserted(
              () ->
                  assertThat(
                          daemon
                              .docker()
                              .lines("node", "ls", "--format", "{{.Status}}/{{.ManagerStatus}}"))
                      .containsExactlyInAnyOrder(
                          "Ready/Leader", "Ready/Reachable", "Ready/Reachable", "Ready/"));
    }
  }

  private void write() {
    int number = sent.incrementAndGet();
    String name = "c" + number;
    try {
      Api api = new Api(swarm.daemon((away + 1 + number % 2) % 3).uri());
      if (api.post(
              "/configs/create", Api.JSON.createObjectNode().put("Name", name).put("Data", "eA=="))
          .isOk()) {
        acknowledged.add(name);
      }
    } catch (IOException e) {
      OUT.println("no answer for " + name + ": " + e);
    }
  }
}
