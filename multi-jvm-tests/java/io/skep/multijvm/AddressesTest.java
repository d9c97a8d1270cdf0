package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.cli.Main;
import io.skep.testbed.Advice;
import io.skep.testbed.EngineTest;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Hosts get other addresses. That of m1 is fixed, m2 names an interface, and m3 and w1 give none.
 */
@EngineTest
@Tag("multihost")
@Tag("exhaustive")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AddressesTest {
  private static final List<String> NODES = List.of("m1", "m2", "m3", "w1");

  private static final Map<String, String> ADDRESSES = new TreeMap<>();
  private static Swarm swarm;

  @BeforeAll
  static void threeManagersAndAWorker() {
    swarm = Swarm.start(Member.Kind.SKEP, 1, 0);
    NODES.forEach(name -> ADDRESSES.put(name, swarm.lan().address(name)));
    NODES.subList(1, 4).parallelStream().forEach(swarm::boot);
    join("m2", "manager", "--advertise-addr", "eth0", "--data-path-addr", "eth0");
    join("m3", "manager");
    join("w1", "worker");
    var docker = swarm.docker(host("m1"));
    docker.ok("network", "create", "-d", "overlay", "net");
    String create =
        "service create -d --name web --mode global --network net -p 8080:80 --stop-grace-period 0s"
            + " --hostname {{.Node.Hostname}} busybox httpd -f -h /etc";
    docker.ok(create.split(" "));
    awaitWell();
  }

  @AfterAll
  static void end() {
    swarm.close();
  }

  private static SkepMember host(String name) {
    return (SkepMember) swarm.member(name);
  }

  private static void join(String name, String role, String... options) {
    String[] arguments =
        Stream.concat(Stream.of(options), Stream.of(ADDRESSES.get("m1"))).toArray(String[]::new);
    swarm.docker(host(name)).join(swarm.docker(host("m1")), role, arguments);
  }

  private static void readdress(String name, String address) {
    host(name)
        .shell("ip -4 addr flush dev eth0 && ip addr add " + address + "/24 dev eth0")
        .orThrow();
    ADDRESSES.put(name, address);
  }

  private static void soon(ThrowingRunnable assertion) {
    await().ignoreExceptions().untilAsserted(assertion);
  }

  /** Every node is ready at its host's address, and the mesh leads to the task on each. */
  private static void awaitWell() {
    soon(
        () -> {
          Map<String, String> shown = new TreeMap<>();
          for (Node node : swarm.nodes(host("m1"))) {
            String address = node.json().at("/Status/Addr").asText();
            assertThat(node.isWell()).as(node.toString()).isTrue();
            if (node.isManager()) {
              assertThat(node.json().at("/ManagerStatus/Addr").asText())
                  .isEqualTo(address + ":2377");
            }
            shown.put(node.host(), address);
          }
          assertThat(shown).isEqualTo(ADDRESSES);
        });
    for (String name : List.of("m2", "w1")) {
      soon(() -> assertThat(answersThrough(name)).as(name).isEqualTo(Set.copyOf(NODES)));
    }
  }

  /** The hosts that answer at the published port of one; fails if a request is lost. */
  private static Set<String> answersThrough(String name) {
    String script =
        "for i in $(seq 24); do curl -fsm 2 http://%s:8080/hostname || exit 1; done"
            .formatted(ADDRESSES.get(name));
    return new HashSet<>(host("m3").shell(script).orThrow().lines().toList());
  }

  private static List<String> containers(String name) {
    return host(name).host().docker().lines("ps", "-q", "--filter", "name=web");
  }

  @Test
  @Order(1)
  void nodesFollowANewLeaseAndAReboot() {
    List<String> before = containers("w1");
    readdress("w1", "10.202.0.104");
    readdress("m2", "10.202.0.102");
    awaitWell();
    assertThat(containers("w1")).isEqualTo(before);

    host("w1").powerOff();
    host("w1").powerOn();
    ADDRESSES.put("w1", swarm.lan().address("w1"));
    awaitWell();
    assertThat(host("w1").daemon().log()).doesNotContain("gossip: cannot listen");
  }

  @Test
  @Order(2)
  void aCopyDoesNotTakeTheAddressOfItsOriginal() {
    SkepMember copy = (SkepMember) swarm.boot("x1");
    try {
      copy.stop();
      Path original = Path.of(host("w1").host().root() + host("w1").state().toString());
      Path target = Path.of(copy.host().root() + copy.state().toString());
      // The original runs, so cp may miss a temporary file.
      Ran copied = Ran.of(List.of("cp", "-a", original + "/swarm", target.toString()));
      assertThat(copied.err().lines()).allMatch(line -> line.endsWith("No such file or directory"));
      assertThat(target.resolve("swarm/state.json")).as(copied.err()).exists();
      copy.start();
      String[] refusal = {
        "cannot move to " + copy.host().address(),
        "still answers at " + ADDRESSES.get("w1"),
        "docker swarm leave --force"
      };
      soon(() -> assertThat(Upkeep.Standing.of(copy).error()).contains(refusal));
      assertThat(skep("x1", "move", "eth0").err()).contains(refusal);
      List<String> before = containers("w1");
      swarm
          .docker(copy)
          .ok(Advice.arguments(Upkeep.Standing.of(copy).error(), "docker swarm leave"));
      awaitWell();
      assertThat(containers("w1")).isEqualTo(before);
    } finally {
      swarm.discard("x1");
    }
  }

  /** Runs the commands of "Renumber a swarm" as they stand in the manual. */
  @Test
  @Order(3)
  void aRenumberedSwarmComesBackByTheManual() throws IOException {
    String page = Files.readString(Path.of("docs/nodes.md"));
    List<String> steps =
        page.substring(page.indexOf("### Renumber a swarm"), page.indexOf("### Cloned machines"))
            .lines()
            .filter(line -> line.matches("   (skep|docker) .*"))
            .map(String::strip)
            .toList();
    assertThat(steps).hasSize(3);
    List<String> ids = swarm.docker(host("m1")).lines("node", "ls", "-q");

    NODES.forEach(name -> host(name).shell("ip -4 addr flush dev eth0").orThrow());
    NODES.forEach(name -> readdress(name, swarm.lan().address(name).replace("10.202.", "10.207.")));
    for (String name : NODES) {
      soon(
          () ->
              assertThat(Upkeep.Standing.of(host(name)).error())
                  .as(name)
                  .contains("skep move --manager", "Renumber a swarm"));
    }
    soon(() -> assertThat(skep("m2", "health").out()).contains("skep move --manager"));
    soon(() -> assertThat(skep("w1", "doctor").out()).contains("skep move --manager"));

    assertThat(Upkeep.Standing.of(host("m1")).error()).contains("is not on this host");
    run("m1", steps.get(0).replace("NEW-ADDRESS", ADDRESSES.get("m1")));
    for (String name : List.of("w1", "m2", "m3")) {
      run(name, steps.get(1).replace("MANAGER-ADDRESS", ADDRESSES.get("m1")));
    }
    awaitWell();
    assertThat(run("m3", steps.get(2))).contains(ids).doesNotContain("Down", "Unreachable");

    // The group has stored the addresses: two managers that start again need no help.
    host("m1").kill();
    host("m2").kill();
    host("m2").start();
    soon(() -> swarm.docker(host("m2")).ok("node", "update", "--label-add", "a=b", "w1"));
  }

  private static String run(String name, String command) {
    String[] arguments = command.substring(command.indexOf(' ') + 1).split(" ", -1);
    return command.startsWith("skep ")
        ? skep(name, arguments).orThrow()
        : swarm.docker(host(name)).ok(arguments);
  }

  private static Ran skep(String name, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--host", host(name).api().toString()));
    return LocalDaemon.run(Main.commandLine(), all.toArray(String[]::new));
  }
}
