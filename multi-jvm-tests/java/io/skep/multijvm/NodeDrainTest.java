package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.cli.service.DrainCommand;
import io.skep.testbed.EngineTest;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Three managers are drained while clients on each host count the requests that fail. */
@EngineTest
@Tag("exhaustive")
@Tag("alone") // beside another swarm, a daemon can stall for longer than a DNS query waits
final class NodeDrainTest {
  /** Takes a while to start, and never gets healthy on the host that SICK names. */
  private static final String SERVER =
      """
      trap 'exit 0' TERM
      mkdir /w; echo ok > /w/index.html; sleep 2
      [ "$HOST" = "$SICK" ] || httpd -p 80 -h /w
      sleep 9999 & wait
      """;

  private static final String CLIENT =
      """
      while :; do
        for to in "$@"; do timeout 10 wget -q -O - http://$to/ || echo "$(date +%T) lost $to"; done
        sleep 0.1
      done 2>&1
      """;

  private static Swarm swarm;

  @BeforeAll
  static void start() {
    swarm = Swarm.start("leave", 3, "skep.nodes.restart-grace = 10m");
    swarm.docker(0).ok("node", "promote", "leave1", "leave2");
    await()
        .until(
            () ->
                swarm
                        .docker(2)
                        .run("node", "ls")
                        .out()
                        .lines()
                        .filter(it -> it.contains("Reachable"))
                        .count()
                    == 2);
    docker("network create -d overlay --attachable back");
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @AfterEach
  void clear() {
    docker("service ls -q").lines().forEach(id -> docker("service rm " + id));
    for (int host = 0; host < 3; host++) {
      swarm.docker(host).run("rm", "-f", "mesh", "names");
      set(host, "active");
    }
  }

  private static String docker(String command) {
    return swarm.docker(2).ok(command.split(" "));
  }

  private static void set(int host, String availability) {
    docker("node update --availability " + availability + " leave" + host);
  }

  /** Starts services, all on the first host unless they are global. */
  private static void create(String... services) {
    set(1, "pause");
    set(2, "pause");
    for (String options : services) {
      List<String> words =
          new ArrayList<>(
              List.of(
                  ("service create -d --no-resolve-image --network back -e HOST={{.Node.Hostname}}"
                          + " --health-interval 2s --health-retries 5 --name "
                          + options)
                      .split(" ")));
      words.addAll(
          List.of(
              "--health-cmd",
              "wget -q -O - 127.0.0.1 && test ! -e /ill",
              "busybox",
              "sh",
              "-c",
              SERVER));
      swarm.docker(2).ok(words.toArray(String[]::new));
    }
    await()
        .until(
            () ->
                docker("service ls --format {{.Replicas}}")
                    .lines()
                    .allMatch(it -> it.matches("([1-9])/\\1")));
    set(1, "active");
    set(2, "active");
  }

  private static void client(int host, String name, String network, String... targets) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "run",
                "-d",
                "--init",
                "--name",
                name,
                "--network",
                network,
                "busybox",
                "sh",
                "-c",
                CLIENT,
                "-"));
    words.addAll(List.of(targets));
    swarm.docker(host).ok(words.toArray(String[]::new));
    await().until(() -> answers(host, name).contains("ok"));
  }

  private static List<String> answers(int host, String name) {
    return swarm.host(host).docker().lines("logs", name);
  }

  private static void assertNoneLost(int host, String name) {
    List<String> answers = answers(host, name);
    System.out.printf("%s on leave%d: %d answers%n", name, host, answers.size());
    assertThat(answers).hasSizeGreaterThan(20).filteredOn(it -> !it.equals("ok")).isEmpty();
  }

  private static String port(int host, int port) {
    return swarm.host(host).address() + ":" + port;
  }

  private static Ran drain(String arguments) {
    Ran ran =
        LocalDaemon.run(
            new CommandLine(new DrainCommand()),
            (arguments + " -H " + swarm.daemon(2).uri()).split(" "));
    System.out.println(ran);
    return ran;
  }

  private static void assertDrains(int host) {
    assertThat(drain("leave" + host).orThrow()).contains("leave" + host + " is drained");
    assertThat(swarm.host(host).docker().lines("ps", "-q", "-f", "label=com.docker.swarm.task.id"))
        .isEmpty();
  }

  @Test
  void noRequestIsLostWhenNodesDrainInTurnAndTwoAtOnce() {
    create(
        "one -p 9001:80 --update-order start-first",
        "two -p 9002:80 --replicas 2 --update-parallelism 0",
        "named --endpoint-mode dnsrr --update-order start-first",
        "all --mode global");
    for (int host = 0; host < 3; host++) {
      client(host, "mesh", "host", port((host + 1) % 3, 9001), port((host + 1) % 3, 9002));
      client(host, "names", "back", "one", "two", "named", "all");
    }
    assertDrains(0);
    set(0, "active");
    set(1, "drain");
    set(2, "drain");
    assertDrains(1);
    assertDrains(2);
    for (int host = 0; host < 3; host++) {
      assertNoneLost(host, "mesh");
      assertNoneLost(host, "names");
    }
  }

  @Test
  void aDrainOutlastsASickReplacementAndTheLeader() {
    create("one -p 9001:80 --update-order start-first -e SICK=leave1");
    client(2, "mesh", "host", port(2, 9001));
    set(2, "pause");
    set(0, "drain");
    await().until(() -> docker("service ps one").contains("Failed"));
    CompletableFuture<Void> drained = CompletableFuture.runAsync(() -> assertDrains(0));
    assertThat(docker("node inspect -f {{.ManagerStatus.Leader}} leave0")).contains("true");
    swarm.daemon(0).kill9();
    swarm.daemon(0).restart();
    set(2, "active");
    set(1, "pause");
    drained.join();
    assertNoneLost(2, "mesh");
  }

  /** It was stopped while all nodes still sent it connections. */
  @Test
  void aTaskThatBecomesUnhealthyLeavesTheMeshBeforeItStops() {
    create("two -p 9002:80 --replicas 2");
    client(1, "mesh", "host", port(2, 9002), port(0, 9002));
    client(2, "names", "back", "two");
    docker("exec two.1 touch /ill");
    await().until(() -> docker("service ps two").contains("Failed"));
    await().until(() -> docker("service ls").contains("2/2"));
    assertNoneLost(1, "mesh");
    assertNoneLost(2, "names");
  }

  /** Also shows that the clients notice an outage. */
  @Test
  void aDeadlineOfZeroLosesRequests() {
    create("one -p 9001:80 --update-order start-first");
    client(2, "mesh", "host", port(2, 9001));
    drain("leave0 --deadline 0").orThrow();
    await().until(() -> answers(2, "mesh").stream().anyMatch(it -> it.contains("lost")));
  }
}
