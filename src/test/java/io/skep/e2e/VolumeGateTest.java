package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.cli.Main;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** On a real engine, ordinary commands cost a database neither its volume nor its only writer. */
@EngineTest
final class VolumeGateTest {

  /** Adds a line to its rows at each start, like a database that is written to. */
  private static final List<String> DATABASE =
      List.of("busybox", "sh", "-c", "echo row >>/d/rows; exec sleep 9999");

  private EngineHost host;
  private SkepDaemon daemon;

  @BeforeEach
  void start(EngineHost engineHost) {
    host = engineHost;
    daemon = SkepDaemon.start(host);
    docker("swarm init --advertise-addr 127.0.0.1");
  }

  @AfterEach
  void stop() {
    daemon.close();
    host.removeContainers();
  }

  @Test
  void aPruneSparesWhatAServiceNeedsAndALossIsReportedUntilItIsDecided() {
    create("db", "--label io.skep.data.move=never");
    create("reset", "");
    docker("service scale -d db=0 reset=0");
    awaitNoContainers();
    docker("volume create spare");
    docker("volume create imported");
    docker(
        "service create -d --no-resolve-image --name later --replicas 0 --label io.skep.data.on="
            + docker("node ls -q").strip()
            + " --mount src=imported,dst=/d busybox true");
    awaitText(this::listOnDisk, "imported");
    assertThat(docker("volume prune --all --force").lines())
        .contains("spare")
        .doesNotContain("db", "reset", "imported");
    assertThat(docker("run --rm -v db:/d:ro busybox cat /d/rows")).isEqualTo("row");

    host.docker().ok("volume", "rm", "db", "reset");
    awaitText(
        () -> skep("why db").out(),
        "DEGRADED",
        "volume db on",
        "was removed",
        "skep data start-empty db.1");
    assertThat(daemon.docker().run(words("run --rm -v db:/d:ro busybox cat /d/rows")).err())
        .contains("volume db was removed");
    assertThat(daemon.skep("run", "db", "--", "ls", "/d").err()).contains("volume db was removed");
    assertThat(daemon.docker().run(words("run --rm -v reset:/d busybox ls /d")).err())
        .contains("WARNING: volume reset has lost its data");
    docker("service scale -d db=1 reset=1");
    awaitText(
        () -> docker("service ps --no-trunc db"), "waiting for its data: volume db was removed");
    awaitText(() -> skep("health --services").out(), "reset.1 has lost its data");
    assertThat(docker("volume ls -q")).contains("reset").doesNotContain("db");

    assertThat(skep("data start-empty db.1").err()).contains("add --yes");
    assertThat(skep("data start-empty --yes db.1").orThrow())
        .contains("starts with an empty volume db");
    assertThat(skep("data accept --yes reset").orThrow()).contains("goes on without");
    await()
        .untilAsserted(
            () -> assertThat(skep("health --services").orThrow()).doesNotContain("changing"));
    await()
        .untilAsserted(
            () ->
                assertThat(skep("data volumes").orThrow())
                    .containsPattern("db +\\S+ +filled +\\S+ .?i?B +db.1 +never"));
  }

  @Test
  void aStackThatIsRemovedWithItsVolumeBeginsAfreshAndARestoredVolumeIsTaken() {
    create("fresh", "--label io.skep.data.move=never");
    docker("service rm fresh");
    awaitNoContainers();
    docker("volume rm fresh");
    create("fresh", "--label io.skep.data.move=never");
    assertThat(skep("why fresh").out()).doesNotContain("DEGRADED", "FAILING");

    docker("service scale -d fresh=0");
    awaitNoContainers();
    docker("volume rm fresh");
    docker("service scale -d fresh=1");
    awaitText(() -> docker("service ps --no-trunc fresh"), "waiting for its data");
    daemon
        .docker()
        .ok(
            "run",
            "--rm",
            "-v",
            "fresh:/d",
            "busybox",
            "sh",
            "-c",
            "echo half >/d/rows; sleep 7; echo restored >/d/rows");
    awaitText(() -> rows("fresh"), "restored\nrow");
    awaitText(() -> skep("log --service fresh").out(), "was replaced by another volume");
  }

  @Test
  void aSecondInstanceIsRefusedAtSkepsSocketAndReportedAtTheEngines() {
    create("one", "--label io.skep.data.move=never --update-order start-first");
    assertThat(daemon.docker().run(with("run -d -v one:/d")).err())
        .contains("already runs this program on volume one");

    assertThat(daemon.skep("run", "one", "--", "sh", "-c", DATABASE.getLast()).err())
        .contains("both would run the same program");
    assertThat(daemon.skep("run", "one", "--", "cat", "/d/rows").orThrow()).isEqualTo("row\n");
    daemon.docker().ok("run", "--rm", "-v", "one:/d", "busybox", "touch", "/d/postmaster.pid");

    docker("service scale -d one=2");
    awaitText(() -> docker("service ps --no-trunc one"), "waiting for the other writer one.1.");
    docker("service scale -d one=1");
    String second = host.docker().ok(with("run -d -v one:/d")).strip();
    awaitText(() -> skep("why one").out(), "DEGRADED", "run the same program on volume one");
    host.docker().ok("stop", "-t", "1", second);
    awaitText(() -> skep("why one").out(), "HEALTHY");

    // Without the label, the files of a database make the old task stop first.
    String old = docker("ps -q --filter name=^one.1").strip();
    Ran updated =
        daemon
            .docker()
            .run(
                words(
                    "service update --force --label-rm io.skep.data.move --update-monitor 1s one"));
    assertThat(updated.orThrow() + updated.err()).contains("one would start with an empty volume");
    assertThat(time(docker("ps -q --filter name=^one.1").strip(), "StartedAt"))
        .isAfter(time(old, "FinishedAt"));
  }

  @Test
  void aDirectoryOnADiskThatIsNotMountedStopsItsTask() throws IOException {
    Path disk = Files.createDirectory(host.folder().resolve("disk"));
    createWith(
        "bound",
        "--label io.skep.data.move=never --mount src=bound,dst=/d,volume-opt=type=none,volume-opt=o=bind,volume-opt=device="
            + disk);
    docker("service scale -d bound=0");
    awaitNoContainers();
    Path aside = Files.move(disk, disk.resolveSibling("unmounted"));
    Files.createDirectory(disk);
    docker("service scale -d bound=1");
    awaitText(
        () -> docker("service ps --no-trunc bound"),
        "waiting for its data: volume bound is missing or empty");
    Files.move(aside, disk, StandardCopyOption.REPLACE_EXISTING);
    awaitText(() -> rows("bound"), "row\nrow");
  }

  @Test
  void anAdoptedAnonymousVolumeOutlivesAPruneOfAnonymousOnes() {
    String old = docker("create -v /d busybox true").strip();
    String volume = daemon.docker().ok("inspect", "-f", "{{(index .Mounts 0).Name}}", old).strip();
    docker("rm " + old);
    createWith(
        "adopter", "--mount type=volume,dst=/d --label io.skep.volumes.anonymous=1:/d=" + volume);
    assertThat(daemon.skep("run", "adopter", "--", "ls", "/d").err())
        .contains("gets an empty volume in place of the anonymous volume");
    docker("service scale -d adopter=0");
    awaitNoContainers();
    assertThat(docker("volume prune --force")).doesNotContain(volume);
    // An engine before 23 knows no difference, and its own prune takes all unused volumes.
    await()
        .ignoreExceptions()
        .until(() -> !docker("volume inspect " + volume).contains("com.docker.volume.anonymous"));
    docker("service scale -d adopter=1");
    awaitText(() -> rows("adopter"), "row\nrow");
    assertThat(skep("log --service adopter").out()).doesNotContain("was replaced", "was removed");

    // The files of the next deployment do not name the volume.
    for (String rows : List.of("row\nrow\nrow", "row\nrow\nrow\nrow")) {
      docker("service rm adopter");
      awaitNoContainers();
      assertThat(docker("volume prune --force")).doesNotContain(volume);
      createWith("adopter", "--mount type=volume,dst=/d --label io.skep.volumes.anonymous=keep");
      assertThat(rows("adopter").strip()).isEqualTo(rows);
    }
  }

  @Test
  void theHabitsOfComposeAndOfStacksLeaveNoAnonymousVolumeUnnoticed() throws IOException {
    createWith(
        "shop_db",
        "--mount type=volume,dst=/d --label io.skep.volumes.anonymous=keep --label com.docker.stack.namespace=shop");
    String twin =
        "create -v /d -l com.docker.compose.project=shop -l com.docker.compose.service=db -l com.docker.compose.oneoff=";
    assertThat(daemon.docker().run(with(twin + "False")).err())
        .contains("service shop_db already runs with its data");
    daemon.docker().ok("rm", daemon.docker().ok(with(twin + "True")).strip());
    String stack =
        "{version: '3.8', services: {%s: {image: busybox, volumes: [%s], stop_grace_period: 1s, command: [sh, -c, 'echo again >>/d/rows; exec sleep 9999']}}, volumes: {named: {}}}";
    Path file = host.folder().resolve("shop.yml");
    for (String slip : List.of(stack.formatted("db", "'named:/d/'"), stack.formatted("pg", "/d"))) {
      Files.writeString(file, slip);
      Ran plan = skep("deploy --dry-run --prune -c " + file + " shop");
      assertThat(plan.out() + plan.err()).contains("leaves the anonymous volume shop_db.1.d-");
    }
    Files.writeString(file, stack.formatted("db", "/d"));
    Ran plan = skep("deploy --dry-run -c " + file + " shop");
    assertThat(plan.orThrow() + plan.err()).doesNotContain("leaves the anonymous");
    docker("stack deploy --resolve-image never -c " + file + " shop");
    awaitText(() -> rows("shop_db"), "row\nagain");
    Ran covered =
        daemon.docker().run(words("service update -d --mount-add src=named,dst=/d shop_db"));
    assertThat(covered.orThrow() + covered.err())
        .contains("leaves the anonymous volume shop_db.1.d-");
  }

  private void create(String service, String options) {
    createWith(service, ("--mount src=" + service + ",dst=/d " + options).strip());
  }

  private void createWith(String service, String options) {
    daemon
        .docker()
        .ok(
            with(
                "service create -d --no-resolve-image --stop-grace-period 1s --name "
                    + service
                    + " "
                    + options));
    awaitText(() -> rows(service), "row");
    awaitText(() -> skep("data volumes --no-sizes " + service).out(), "filled");
  }

  /** Returns the list of volumes that the leader has given the node. */
  private String listOnDisk() {
    try {
      return Files.readString(daemon.dataFolder().resolve("swarm/local-volumes.json"));
    } catch (IOException e) {
      return e.toString();
    }
  }

  private String rows(String service) {
    return docker("ps -q --filter name=^" + service + ".1")
        .lines()
        .map(id -> host.docker().run("exec", id, "cat", "/d/rows").out())
        .collect(Collectors.joining());
  }

  private Instant time(String container, String field) {
    return Instant.parse(docker("inspect -f {{.State." + field + "}} " + container).strip());
  }

  private void awaitNoContainers() {
    await().until(() -> host.docker().lines("ps", "-aq").isEmpty());
  }

  private static void awaitText(Supplier<String> text, String... parts) {
    await().untilAsserted(() -> assertThat(text.get()).contains(parts));
  }

  private static String[] with(String options) {
    return Stream.concat(Stream.of(words(options)), DATABASE.stream()).toArray(String[]::new);
  }

  private static String[] words(String line) {
    return line.split(" ", -1);
  }

  private String docker(String line) {
    return daemon.docker().ok(words(line));
  }

  private Ran skep(String line) {
    return LocalDaemon.run(Main.commandLine(), words(line + " --host " + daemon.uri()));
  }
}
