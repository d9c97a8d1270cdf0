package io.skep.multijvm;

import static io.skep.multijvm.VolumeSwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.skep.testbed.EngineTest;
import io.skep.testbed.csi.Fault;
import io.skep.testbed.csi.Rpc;
import io.skep.testbed.csi.TestDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cluster volumes with the stock client, real engines and a driver that checks each call. */
@EngineTest
@Tag("exhaustive")
@Tag("multihost")
final class ClusterVolumesTest {
  private static final String NOTE_HOST = "hostname >>/data/hosts";

  private static VolumeSwarm swarm;
  private static TestDriver driver;

  @BeforeAll
  static void start() {
    driver = TestDriver.start().acceptParameters("tier");
    driver.topology("m1", Map.of("zone", "a")).topology("w1", Map.of("zone", "b"));
    swarm = VolumeSwarm.start(driver, 1, 1);
  }

  @AfterEach
  void noCallWasOutOfOrder() {
    swarm.ok("service ls -q").lines().forEach(id -> swarm.ok("service rm " + id));
    soon(() -> assertThat(swarm.ok("volume ls --cluster")).doesNotContain("in use"));
    assertThat(driver.violations()).isEmpty();
  }

  @AfterAll
  static void end() {
    swarm.close();
  }

  private static String mount(String source) {
    return "--mount=type=cluster,dst=/data,src=" + source;
  }

  private static Path file(String volume, String name) {
    return driver.folder(volume).resolve(name);
  }

  @Test
  void aVolumeFollowsItsTaskWithItsSecretsAndIsThenDeleted(@TempDir Path folder)
      throws IOException {
    swarm.ok("secret create key " + Files.writeString(folder.resolve("key"), "sesame-1"));
    swarm.volume("data", "-o tier=ssd");
    swarm.service(
        "db",
        mount("data") + " --secret=key --update-order=start-first",
        "echo $(hostname) $(cat /run/secrets/key) >>/data/hosts");
    String first = swarm.awaitHost("db");
    String second = first.equals("m1") ? "w1" : "m1";
    assertThat(swarm.ok("volume ls --cluster")).contains("in use (1 node)");
    assertThat(swarm.run("volume rm data").err()).contains("volume is still in use");

    swarm.ok("skep drain " + first);
    swarm.ok("node update --availability=active " + first);
    assertThat(swarm.awaitHost("db")).isEqualTo(second);
    soon(
        () ->
            assertThat(file("data", "hosts"))
                .hasContent(first + " sesame-1\n" + second + " sesame-1"));
    assertThat(swarm.ok("skep why data"))
        .contains("attached to " + first, "detached from " + first, "mounted on " + second);

    swarm.ok("service update -d --force db");
    soon(
        () ->
            assertThat(Files.readAllLines(file("data", "hosts")))
                .hasSize(3)
                .endsWith(second + " sesame-1"));

    swarm.ok("service rm db");
    soon(() -> swarm.ok("volume rm data"));
    soon(() -> assertThat(driver.volumes()).doesNotContain("data"));
    swarm.awaitOutput("volume inspect data", "volume data not found");
  }

  @Test
  void aMissingDriverAndAWrongOptionAreNamed() {
    swarm.ok("volume create -d stor --type=mount typo");
    swarm.volume("odd", "-o teir=ssd");
    swarm.service("one", mount("typo"), "true");
    swarm.service("two", mount("odd"), "true");
    swarm.awaitOutput(
        "service ps --no-trunc one", "driver stor is not installed on m1", "store:latest");
    swarm.awaitOutput("service ps --no-trunc two", "INVALID_ARGUMENT", "teir");
    assertThat(swarm.ok("volume inspect odd")).contains("teir", "cannot create");
    assertThat(swarm.ok("skep why odd")).containsOnlyOnce("failed to create");
    swarm.ok("volume rm typo odd");
    assertThat(driver.calls(Rpc.DELETE)).noneMatch(call -> call.volume().equals("odd"));
  }

  @Test
  void readersOnAllNodesCannotWrite() {
    swarm.volume("shared", "--scope=multi --sharing=onewriter");
    swarm.service(
        "reader",
        mount("shared") + ",readonly --mode=global",
        "touch /data/x; until cat /data/hosts; do sleep 1; done");
    swarm.service("writer", mount("shared") + " --replicas=2", "echo written >>/data/hosts");
    // The two tasks are created at the same time, so either may get the volume.
    soon(
        () ->
            assertThat(swarm.ok("service ps --no-trunc writer"))
                .containsPattern(
                    "writer\\.([12]) .* is in use by writer\\.(?!\\1)[12] on \\w+ \\(sharing onewriter\\)"));
    soon(
        () ->
            assertThat(swarm.run("service logs reader").toString().lines())
                .filteredOn(
                    line -> line.contains("Read-only file system") || line.endsWith("| written"))
                .hasSize(4));
    assertThat(file("shared", "x")).doesNotExist();
    assertThat(file("shared", "hosts")).hasContent("written");

    swarm.ok("service scale -d writer=1");
    String first = swarm.awaitHost("writer");
    swarm.ok("service update -d --constraint-add=node.hostname!=" + first + " writer");
    soon(() -> assertThat(file("shared", "hosts")).hasContent("written\nwritten"));
  }

  @Test
  void slotsKeepTheirVolumesOfAGroupInTheirZones() {
    swarm.volume("in-a", "--group=disks --topology-required=zone=a");
    swarm.volume("in-b", "--group=disks --topology-required=zone=b");
    String options = mount("group:disks") + " --replicas=2 -e SLOT={{.Task.Slot}}";
    for (int round = 1; round <= 2; round++) {
      int lines = round;
      swarm.service("shard", options, "echo $SLOT $(hostname) >>/data/hosts");
      soon(
          () -> {
            assertThat(Files.readAllLines(file("in-a", "hosts")))
                .hasSize(lines)
                .allMatch(it -> it.endsWith("m1"));
            assertThat(Files.readAllLines(file("in-b", "hosts")))
                .hasSize(lines)
                .allMatch(it -> it.endsWith("w1"));
          });
      swarm.ok("service rm shard");
    }
    soon(() -> assertThat(Set.copyOf(Files.readAllLines(file("in-a", "hosts")))).hasSize(1));
    soon(() -> assertThat(Set.copyOf(Files.readAllLines(file("in-b", "hosts")))).hasSize(1));
  }

  @Test
  void aStuckVolumeDelaysNoOtherAndSaysWhy() {
    Fault hangs = driver.when(Rpc.ATTACH).of("stuck").hang();
    Fault fails = driver.when(Rpc.STAGE).of("broken").fail(Status.Code.INTERNAL, "bad superblock");
    for (String name : List.of("stuck", "broken", "fine")) {
      swarm.volume(name, "");
      swarm.service(name, mount(name), NOTE_HOST);
    }
    swarm.awaitHost("fine");
    swarm.awaitOutput(
        "service ps --no-trunc broken", "waiting for volume broken", "bad superblock");
    swarm.awaitOutput("service ps --no-trunc stuck", "waiting for volume stuck: cannot attach");
    assertThat(swarm.ok("skep why", "volume stuck"))
        .contains("has not finished ControllerPublishVolume");
    hangs.release();
    fails.release();
    swarm.awaitHost("stuck");
    swarm.awaitHost("broken");
  }

  @Test
  void aTaskNeverStartsOnTheEmptyFolderThatARestartLeaves() {
    swarm.volume("kept", "");
    swarm.service("keeper", mount("kept") + " --constraint=node.hostname==w1", NOTE_HOST);
    Member worker = swarm.swarm().member("w1");
    List<Runnable> restarts =
        List.of(
            () -> {},
            () -> {
              worker.host().stopEngine();
              worker.host().startEngine();
            },
            () -> {
              worker.powerOff();
              worker.powerOn();
            },
            () -> {
              worker.kill();
              worker.start();
              worker.host().docker().ok("plugin", "disable", "store");
              worker.host().docker().ok("plugin", "enable", "store");
              swarm.ok("service update -d --force keeper");
            });
    for (int i = 0; i < restarts.size(); i++) {
      int starts = i + 1;
      restarts.get(i).run();
      soon(() -> assertThat(Files.readAllLines(file("kept", "hosts"))).hasSize(starts));
      swarm.awaitHost("keeper");
    }
  }

  @Test
  void aDrainedVolumeLeavesItsNodeAndAForcedRemovalKeepsItsData() {
    swarm.volume("spare", "");
    swarm.service("user", mount("spare"), NOTE_HOST);
    swarm.awaitHost("user");
    swarm.ok("volume update --availability=drain spare");
    swarm.awaitOutput("service ps --no-trunc user", "being drained", "has availability drain");
    soon(() -> assertThat(driver.attachedTo("spare")).isEmpty());
    swarm.ok("volume update --availability=active spare");
    String host = swarm.awaitHost("user");

    swarm.ok("volume rm -f spare");
    swarm.volume("spare", "");
    swarm.service("heir", mount("spare") + " --constraint=node.hostname!=" + host, NOTE_HOST);
    swarm.awaitOutput(
        "service ps --no-trunc heir", "removed by force is still attached to " + host);
    swarm.ok("service rm user");
    swarm.awaitHost("heir");
    soon(() -> assertThat(Files.readAllLines(file("spare", "hosts"))).hasSize(3));
  }
}
