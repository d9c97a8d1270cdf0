package io.skep.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.copy.Listing;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.SystemdHost;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The packaged unit lets a daemon read and restore all that a volume can hold. */
@EngineTest
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("exhaustive")
final class VolumeMoveUnitTest {
  private static final String SWARM = "export DOCKER_HOST=unix:///run/skep/skep.sock; ";
  private static final String DESCRIBE =
      Listing.SCRIPT + "find . | sort | xargs getfattr -h -d -m - -e hex";

  /** The new node keeps its volumes where the unit hides them altogether. */
  private static final String IN_HOME =
      """
      systemctl stop docker; mkdir /home/engine; mv /var/lib/docker/volumes /home/engine
      ln -s /home/engine/volumes /var/lib/docker/volumes; systemctl start docker
      """;

  @Test
  void allKindsOfFilesMove() {
    Path debian = SystemdUnitTest.debian();
    try (Lan lan = Lan.start();
        SystemdHost from = SystemdHost.boot("move0", lan, debian);
        SystemdHost to = SystemdHost.boot("move1", lan, debian)) {
      to.run(IN_HOME).orThrow();
      SystemdUnitTest.install(from);
      SystemdUnitTest.install(to);
      String address = lan.address("move0");
      from.run(SWARM + "docker swarm init --advertise-addr " + address).orThrow();
      from.run(
              SWARM
                  + "docker service create -q --no-resolve-image --name db --stop-signal KILL"
                  + " --mount src=data,dst=/data busybox sleep 9999")
          .orThrow();
      to.skep().join(from.skep(), "worker", address);
      Path original = from.root().resolve("var/lib/docker/volumes/data/_data");
      Listing.run(
          original,
          """
          mkdir d; echo one | tee d/f ping >suid; ln d/f hard; ln -s d link; mkfifo pipe
          mknod null c 1 3; mknod loop b 7 0; chown -hR 999:70 .; chmod 6751 suid; chmod 2700 d .
          setcap cap_net_raw+ep ping; setfacl -m u:5:rw hard; setfattr -hn trusted.a -v 1 link
          """);
      String before = Listing.run(original, DESCRIBE);

      from.run("skep drain --move-data --yes move0").orThrow();

      assertThat(Listing.run(to.root().resolve("home/engine/volumes/data/_data"), DESCRIBE))
          .isEqualTo(before);
      assertThat(to.run("docker exec $(docker ps -q) cat /data/hard").orThrow()).isEqualTo("one\n");
    }
  }
}
