package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SystemdHost;
import io.skep.testbed.csi.TestDriver;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Daemons that run within the limits of the packaged unit, on the modules of the packaged Java. */
@EngineTest
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("exhaustive")
final class SystemdUnitTest {
  private static final Duration LIMIT = Duration.ofMinutes(15);
  private static final String SWARM = "export DOCKER_HOST=unix:///run/skep/skep.sock; ";
  private static final String PROCESSES = "grep -ls '/skep.service$' /proc/[0-9]*/cgroup || true";
  private static final String HOLDER =
      "cat /run/skep-namespace.pid; kill -0 $(cat /run/skep-namespace.pid)";

  /** Puts this build where the package has its files, which is quicker than to build that. */
  private static final String INSTALL =
      """
      home=$1/usr/lib/skep
      mkdir -p "$home/deploy" "$1/etc/skep"
      cp -aL skep target/skep.jar target/lib "$home"
      cp -a deploy/launcher deploy/package/debian/prerm "$home/deploy"
      eval "$(grep ^modules= deploy/package/package.sh)"
      "$2/bin/jlink" --add-modules "$modules" --output "$home/runtime"
      cp deploy/skep.service "$1/etc/systemd/system"
      ln -s ../lib/skep/skep "$1/usr/bin/skep"
      : >"$1/etc/skep/skep.conf"
      """;

  private static final String KERNEL =
      """
      ip -o link | cut -d ' ' -f 2; ip route show table all type unicast; ip rule; ip -6 rule
      { nft list tables; iptables-save; ip6tables-save; ls /run/skep-*; } 2>/dev/null | grep -e skep -e vxm || true
      """;

  @Test
  void trafficAndNamesOutliveTheDaemonAndNothingOutlivesTheSwarm() {
    Path debian = debian();
    try (Lan lan = Lan.start();
        SystemdHost manager = SystemdHost.boot("unit0", lan, debian);
        SystemdHost worker = SystemdHost.boot("unit1", lan, debian)) {
      List.of(manager, worker).forEach(SystemdUnitTest::install);
      String before = worker.run(KERNEL).orThrow();
      deploy(lan, manager, worker);
      String requests = requests(lan);
      await().untilAsserted(() -> assertSucceeds(worker.run(requests)));
      await()
          .untilAsserted(
              () -> assertThat(manager.run("skep net check").out()).startsWith("All is well"));
      assertSucceeds(manager.run("skep net trace near.1 far; skep net trace outside :8080"));

      String holder = worker.run(HOLDER).orThrow();
      for (String command : List.of("stop", "start", "restart")) {
        worker.run("systemctl " + command + " skep").orThrow();
        await().untilAsserted(() -> assertSucceeds(worker.run(requests)));
        assertThat(worker.run(HOLDER).orThrow()).as("after " + command).isEqualTo(holder);
      }

      worker.run(SWARM + "docker swarm leave").orThrow();
      await().untilAsserted(() -> assertThat(worker.run(KERNEL).orThrow()).isEqualTo(before));
      worker.run("systemctl stop skep").orThrow();
      await().untilAsserted(() -> assertThat(worker.run(PROCESSES).orThrow()).isEmpty());

      assertThat(manager.run(PROCESSES).orThrow()).isNotEmpty();
      manager.run("sh /usr/lib/skep/deploy/prerm remove").orThrow();
      await().untilAsserted(() -> assertThat(manager.run(PROCESSES).orThrow()).isEmpty());
      assertThat(manager.run("ls /run/skep-names*").out()).isEmpty();
      assertThat(manager.run("docker ps -qf name=far").orThrow()).isNotEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plugin", "socket"})
  void aClusterVolumeOutlivesTheDaemonAndIsDeleted(String driverBy, @TempDir Path folder)
      throws IOException {
    Ran.of(LIMIT, List.of("sh", "src/test/resources/plugin/make.sh", folder + "/p", "secrets"))
        .orThrow();
    try (TestDriver driver = TestDriver.start();
        Lan lan = Lan.start();
        SystemdHost host =
            SystemdHost.boot(
                "unit0", lan, debian(), driver.socket("unit0").getParent().toString())) {
      install(host);
      host.docker().ok("plugin", "create", "vault", folder + "/p");
      host.docker().ok("plugin", "enable", "vault");
      if (driverBy.equals("plugin")) {
        driver.install(host, "store");
      } else {
        // The unit has a /tmp of its own.
        host.run("touch /run/store.sock; mount --bind " + driver.socket(host) + " /run/store.sock")
            .orThrow();
        Files.writeString(
            host.root().resolve("etc/skep/skep.conf"),
            "skep.volumes.drivers = [\"store=/run/store.sock\"]");
        host.run("systemctl restart skep").orThrow();
      }
      // The host's own client is older than cluster volumes.
      DockerCli docker =
          new DockerCli(URI.create("unix://" + host.root().resolve("run/skep/skep.sock")), LIMIT);
      docker.ok("swarm", "init", "--advertise-addr", lan.address("unit0"));
      docker.ok("secret", "create", "--driver=vault", "password");
      docker.ok("volume", "create", "--driver=store", "--type=mount", "data");
      docker.ok(
          "service",
          "create",
          "-d",
          "--init",
          "--name=db",
          "--secret=password",
          "--mount=type=cluster,src=data,dst=/data",
          "busybox",
          "sh",
          "-c",
          "echo $(cat /run/secrets/password) >>/data/seen; sleep 9999");
      Callable<List<String>> starts =
          () -> Files.readAllLines(driver.folder("data").resolve("seen"));
      VolumeSwarm.soon(
          () -> assertThat(starts.call()).singleElement().asString().startsWith("hush-"));

      String container = host.docker().ok("ps", "-qf", "name=^db");
      host.run("systemctl restart skep").orThrow();
      VolumeSwarm.soon(
          () -> assertThat(host.run("skep volume ls").out()).contains("mounted: db.1"));
      assertThat(host.docker().ok("ps", "-qf", "name=^db")).isEqualTo(container);
      docker.ok("service", "update", "-d", "--force", "db");
      VolumeSwarm.soon(() -> assertThat(starts.call()).hasSize(2));

      docker.ok("service", "rm", "db");
      VolumeSwarm.soon(() -> docker.ok("volume", "rm", "data"));
      VolumeSwarm.soon(() -> assertThat(driver.volumes()).isEmpty());
      assertThat(driver.violations()).isEmpty();
    }
  }

  static Path debian() {
    Path debian = Path.of(System.getenv().getOrDefault("SKEP_DEBIAN", "target/debian"));
    Ran.of(LIMIT, List.of("deploy/package/try-debian.sh", debian.toString())).orThrow();
    return debian;
  }

  static void install(SystemdHost host) {
    String root = host.root().toString();
    Ran.of(LIMIT, List.of("sh", "-ec", INSTALL, "install", root, System.getProperty("java.home")))
        .orThrow();
    host.run("rm -f /usr/sbin/policy-rc.d; systemctl daemon-reload; systemctl start skep")
        .orThrow();
    host.run("sh /usr/lib/skep/deploy/launcher/busybox-image.sh | docker import - busybox")
        .orThrow();
  }

  private static void deploy(Lan lan, SystemdHost manager, SystemdHost worker) {
    String address = lan.address("unit0");
    manager.run(SWARM + "docker swarm init --advertise-addr " + address).orThrow();
    worker.skep().join(manager.skep(), "worker", address);
    String services =
        """
        docker network create -d overlay back
        docker network create -d overlay --opt encrypted sealed
        serve() {
          docker service create -qd --no-resolve-image --name $1 --constraint node.hostname==$2 -p $3:80 \\
            --network back --network sealed --stop-signal KILL busybox httpd -f -h /etc
        }
        serve far unit0 8080
        serve near unit1 8081
        """;
    manager.run(SWARM + services).orThrow();
  }

  /** By name over both networks, and through each node's mesh to the other node. */
  private static String requests(Lan lan) {
    return """
        for server in far.back far.sealed %s:8081 %s:8080; do
          docker exec $(docker ps -qf name=near) timeout 5 wget -qO- http://$server/group
        done
        """
        .formatted(lan.address("unit0"), lan.address("unit1"));
  }

  private static void assertSucceeds(Ran ran) {
    assertThat(ran.exit()).as(ran.toString()).isZero();
  }
}
