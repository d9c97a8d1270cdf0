package io.skep.cli.compose;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.json.SpecJson;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys that {@code docker stack deploy} passes over reach the container. */
@EngineTest
final class ComposeOnEngineTest {
  @Test
  void anOrdinaryUserCanFillTheSharedMemory(EngineHost host, @TempDir Path home)
      throws IOException {
    Workstation user = Workstation.complete(home);
    user.write(
        "compose.yaml",
        """
        services:
          db:
            image: busybox
            command: sleep 999
            user: "1000"
            group_add: [44]
            read_only: true
            shm_size: 96mb
            tmpfs: /scratch:size=1m,mode=1777
            security_opt: ["no-new-privileges:true"]
            network_mode: host
        """);
    String spec = SpecJson.tree(user.stack("shop").services().getFirst().spec()).toString();
    try (SkepDaemon daemon = SkepDaemon.start(host)) {
      DockerCli docker = daemon.docker();
      docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      Ran.of(
              List.of(
                  "curl",
                  "-sS",
                  "--fail-with-body",
                  "--unix-socket",
                  daemon.uri().getPath(),
                  "-H",
                  "Content-Type: application/json",
                  "-d",
                  spec,
                  "http://localhost/services/create"))
          .orThrow();
      String container =
          await().until(() -> docker.ok("ps", "-qf", "name=shop_db"), id -> !id.isEmpty());

      assertThat(
              docker.ok(
                  "exec",
                  container,
                  "sh",
                  "-ec",
                  "dd if=/dev/zero of=/dev/shm/a bs=1M count=80; touch /scratch/a;"
                      + " cat /proc/mounts /proc/self/status"))
          .containsPattern("/dev/shm tmpfs .*size=98304k")
          .containsPattern("/scratch tmpfs .*size=1024k")
          .containsPattern("Groups:.*44")
          .containsPattern("NoNewPrivs:\\s1");
      assertThat(docker.ok("inspect", "-f", "{{.HostConfig.NetworkMode}}", container))
          .isEqualTo("host");
    } finally {
      host.removeContainers();
    }
  }
}
