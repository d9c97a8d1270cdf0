package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import io.skep.testbed.RealTimeouts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A full disk on a manager blocks nothing that would free it. The swarm grows to three managers.
 */
@EngineTest
@Tag("multihost")
@Tag("exhaustive")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@RealTimeouts
final class FullManagerDiskTest {
  private static final String LARGE = "eHh4".repeat(100_000);

  private static Swarm swarm;
  private static SkepMember first;
  private static DockerCli docker;
  private static String image;

  @BeforeAll
  static void oneManager() {
    swarm = Swarm.start(Member.Kind.SKEP, 1, 0);
    first = (SkepMember) swarm.member("m1");
    image =
        first.host().docker().ok("images", "-q", "--no-trunc", "busybox"); // An id is not pulled.
    docker = swarm.docker(first);
  }

  @AfterAll
  static void end() {
    swarm.close();
  }

  @AfterEach
  void allRecoversWhenSpaceIsFreed() {
    swarm.members().forEach(each -> each.shell("rm -f " + each.state() + "/filler").orThrow());
    for (Member each : swarm.members()) {
      until("health", () -> swarm.api(each).get("/skep/v1/health").isOk());
      until("a write", () -> createLarge(each).isOk());
      String temporary = "find " + each.state() + " -ignore_readdir_race -name '*.new'";
      until("no temporary file", () -> each.shell(temporary).orThrow().isEmpty());
      assertThat(((SkepMember) each).daemon().log().lines().count()).isLessThan(2_000);
    }
  }

  @Test
  @Order(1)
  void aServiceThatGoesOnFillingTheOnlyManagersDiskCanBeRemoved() throws IOException {
    docker.ok("volume", "create", "old");
    docker.ok("create", "--name", "plain", image, "true");
    startWriter();
    useUpWrites(first);

    assertThat(docker.ok("service", "ls")).contains("writer");
    assertThat(docker.ok("service", "ps", "writer")).contains("Running");
    assertThat(swarm.api(first).get("/skep/v1/why/service/writer").ok().toString())
        .contains("writer");
    assertThat(swarm.api(first).get("/skep/v1/health").toString()).contains("free some space");
    docker.ok("rm", "plain");
    docker.ok("volume", "rm", "old");
    docker.ok("system", "prune", "-f");
    docker.ok("service", "scale", "-d", "writer=0");
    until("the writer's end", () -> docker.ok("ps", "-q").isEmpty());
    docker.ok("service", "rm", "writer");

    first.shell("rm " + first.state() + "/filler").orThrow();
    until(
        "the records",
        () -> swarm.api(first).get("/skep/v1/events?limit=1000").toString().contains("plain"));
  }

  @Test
  @Order(2)
  void aDaemonStartsOnAFullDiskWithAllThatItHasAcknowledged() {
    docker.ok(
        "service", "create", "-d", "--name", "idle", "--no-resolve-image", image, "sleep", "1d");
    fill(first);
    useUpWrites(first);
    List<String> configs = docker.lines("config", "ls", "-q");
    first.kill();
    fill(first);
    first.start();

    assertThat(docker.lines("config", "ls", "-q")).containsAll(configs);
    docker.ok("service", "rm", "idle");
    until("the service's end", () -> docker.ok("ps", "-q").isEmpty());
  }

  /** The writer takes what the daemon frees for its start, so it has to be stopped first. */
  @Test
  @Order(3)
  void aDaemonStartsWhileAServiceGoesOnWriting() {
    startWriter();
    first.kill();
    first.start();

    docker.ok("rm", "-f", docker.ok("ps", "-q"));
    docker.ok("service", "rm", "writer");
    until("the writer's end", () -> docker.ok("ps", "-q").isEmpty());
  }

  @Test
  @Order(4)
  void aLeaderHandsOverToTheManagerThatHasSpace() throws IOException {
    for (String name : List.of("m2", "m3")) {
      swarm.boot(name);
      swarm.join(name, "manager", first);
    }
    until("three managers", () -> swarm.nodes(first).stream().allMatch(Node::isWell));
    Member leader = swarm.leader();
    List<Member> others = swarm.members().stream().filter(each -> !each.equals(leader)).toList();
    fill(others.getFirst());
    assertThat(swarm.docker(others.getFirst()).lines("node", "ls", "-q")).hasSize(3);
    fill(leader);
    until("another leader", () -> swarm.leader().equals(others.getLast()));
    // The log of a full manager may fail at the new term, and refuses until it has its reserve.
    until(
        "a write",
        () -> {
          docker.run(
              "service",
              "create",
              "-d",
              "--name",
              "none",
              "--replicas=0",
              "--no-resolve-image",
              image);
          return docker.run("service", "inspect", "none").exit() == 0;
        });
    swarm.docker(leader).ok("service", "rm", "none");
  }

  @Test
  @Order(5)
  void aServiceCanBeRemovedWhileAllManagersAreFull() {
    docker.ok(
        "service", "create", "-d", "--name", "none", "--replicas=0", "--no-resolve-image", image);
    Member leader = swarm.leader();
    swarm.members().stream()
        .filter(each -> !each.equals(leader))
        .forEach(FullManagerDiskTest::fill);
    fill(leader);
    useUpWrites(leader);
    swarm.each(Member::kill);
    swarm.each(FullManagerDiskTest::fill);
    swarm.each(Member::start);

    until("a read", () -> docker.run("service", "ls").out().contains("none"));
    docker.ok("service", "rm", "none");
    assertThat(docker.ok("service", "ls", "-q")).isEmpty();
  }

  @Test
  @Order(6)
  void aLeaderWhoseDiskFailsIsNamedAndComesBackAfterTheRepair() throws IOException {
    Member sick = swarm.leader();
    sick.stop();
    Ext4Disk disk = Ext4Disk.over(sick, sick.state(), 400, 5000);
    sick.start();
    until("three managers", () -> swarm.nodes(sick).stream().allMatch(Node::isWell));
    // The others hand the leadership over as they stop.
    until(
        "its leadership",
        () -> {
          Member leader = swarm.leader();
          if (!leader.equals(sick)) {
            leader.stop();
            leader.start();
          }
          return leader.equals(sick);
        });

    disk.fail();

    Member other = swarm.followers().getFirst();
    until("a write", () -> createLarge(other).status() == 201);
    Sickness.awaitNamed(swarm, sick, "disk read-only", "dmesg");
    sick.stop();
    sick.start();
    assertThat(((SkepMember) sick).daemon().skep("health").out())
        .contains("Read-only file system")
        .doesNotContain("free some space");
    sick.stop();
    disk.repair();
    sick.start();
    Sickness.awaitWell(swarm, sick);
    assertThat(swarm.docker(sick).lines("config", "ls", "-q"))
        .isEqualTo(swarm.docker(other).lines("config", "ls", "-q"));
  }

  private static void startWriter() {
    until(
        "the reserve",
        () -> first.shell("test -e " + first.state() + "/swarm/journal/reserve/31").exit() == 0);
    docker.ok(
        "service",
        "create",
        "-d",
        "--name=writer",
        "--no-resolve-image",
        "--stop-grace-period=1s",
        "--restart-delay=1h",
        "--mount=type=bind,dst=/d,src=" + first.state(),
        image,
        "sh",
        "-c",
        "while :; do cat /dev/zero >>/d/filler 2>/dev/null; sleep 0.05; done");
    until(
        "a full disk",
        () -> first.shell("stat -fc %a " + first.state()).orThrow().strip().equals("0"));
  }

  private static void fill(Member member) {
    member.shell("cat /dev/zero >>" + member.state() + "/filler"); // ends when nothing more fits
  }

  private static void useUpWrites(Member member) {
    until("a refusal", () -> createLarge(member).status() == 503);
  }

  private static Answer createLarge(Member member) throws IOException {
    String body = "{\"Name\":\"c" + System.nanoTime() + "\",\"Data\":\"" + LARGE + "\"}";
    return swarm.api(member).send("POST", "/configs/create", body, Map.of());
  }

  private static void until(String what, Callable<Boolean> holds) {
    await(what).ignoreException(IOException.class).until(holds);
  }
}
