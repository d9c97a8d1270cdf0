package io.skep.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code skep try-upgrade LAUNCHER}: three managers of the version with this launcher are upgraded,
 * go back, and are upgraded for good, while a client writes.
 */
public final class Upgrade {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final Duration SOON = Duration.ofMinutes(2);

  private final HostSwarm swarm;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger sent = new AtomicInteger();
  private volatile int away;

  private Upgrade(HostSwarm swarm) {
    this.swarm = swarm;
  }

  /** Runs it; needs root. */
  public static void main(String[] arguments) {
    assertThat(arguments).as("the launcher of the previous version").hasSize(1);
    Lan lan = Lan.start();
    List<EngineHost> hosts =
        Stream.of("m0", "m1", "m2").map(name -> EngineHost.start(name, lan, "", 0)).toList();
    try (HostSwarm swarm =
        new HostSwarm(
            lan,
            hosts,
            hosts.stream()
                .map(host -> SkepDaemon.prepared(host, host.folder().resolve("data")))
                .toList())) {
      new Upgrade(swarm).run(Path.of(arguments[0]).toAbsolutePath());
    }
  }

  private void run(Path previous) {
    for (SkepDaemon daemon : swarm.daemons()) {
      daemon.environment("SKEP_NO_AOT", "1");
      daemon.install(previous);
      daemon.restart();
    }
    swarm.docker(0).ok("swarm", "init", "--advertise-addr", swarm.host(0).address());
    swarm.join(1);
    swarm.join(2);
    swarm.docker(0).ok("node", "promote", "m1", "m2");
    awaitWell();
    swarm.docker(0).ok("service create -q --name web --mode global busybox sleep 10000".split(" "));
    List<String> containers = containers();
    try (ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor()) {
      var _ = client.scheduleWithFixedDelay(this::write, 0, 200, TimeUnit.MILLISECONDS);
      roll("upgraded", null, 0, 1, 2);
      roll("back", previous, 0, 1, 2);
      roll("upgraded", null, 0, 1);
      assertThat(swarm.daemon(0).skep("upgrade", "finish").err())
          .containsPattern("not upgraded yet: .*m2");
      roll("upgraded", null, 2);
      OUT.print(swarm.daemon(2).skep("upgrade", "finish").orThrow());
    }
    for (SkepDaemon daemon : swarm.daemons()) {
      assertThat(daemon.docker().lines("config", "ls", "--format", "{{.Name}}"))
          .containsAll(acknowledged);
    }
    assertThat(containers()).isEqualTo(containers);
    OUT.print(swarm.daemon(1).skep("doctor").orThrow());
    OUT.printf(
        "%d of %d writes were acknowledged; none is lost, no container was replaced%n",
        acknowledged.size(), sent.get());
  }

  private List<String> containers() {
    return swarm.hosts().stream().map(host -> host.docker().ok("ps", "-q")).toList();
  }

  private void roll(String words, @Nullable Path launcher, int... managers) {
    for (int manager : managers) {
      away = manager;
      swarm.daemon(manager).stop();
      swarm.daemon(manager).install(launcher);
      swarm.daemon(manager).restart();
      awaitWell();
      OUT.printf("m%d is %s; %d writes so far%n", manager, words, acknowledged.size());
    }
  }

  private void awaitWell() {
    for (SkepDaemon daemon : swarm.daemons()) {
      await()
          .atMost(SOON)
          .pollInterval(Duration.ofSeconds(1))
          .pollDelay(Duration.ZERO)
          .untilAsserted(
              () ->
                  assertThat(
                          daemon
                              .docker()
                              .lines("node", "ls", "--format", "{{.Status}} {{.ManagerStatus}}"))
                      .containsOnly("Ready Leader", "Ready Reachable"));
    }
  }

  private void write() {
    int number = sent.incrementAndGet();
    String name = "c" + number;
    try {
      Api api = new Api(swarm.daemon((away + 1 + number % 2) % 3).uri(), SOON);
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
