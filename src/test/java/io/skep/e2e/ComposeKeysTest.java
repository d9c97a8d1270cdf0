package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The keys of a Compose file that Docker Swarm has no field for, on a real engine. */
@EngineTest
@Tag("exhaustive")
final class ComposeKeysTest {
  private static final String FILE =
      """
      x-server: &server {image: busybox, command: httpd -f -h /etc, stop_signal: SIGKILL}
      services:
        vpn:
          <<: *server
          restart: always
          container_name: tunnel
          tmpfs: ["/scratch:size=1m,mode=1770,exec"]
          shm_size: 2m
          volumes: [/shared]
          networks: {default: {ipv4_address: 172.29.0.2}}
        app: {<<: *server, command: sleep 999, restart: always, network_mode: "service:vpn"}
        sealed: {<<: *server, network_mode: none, volumes_from: [vpn], environment: {A: "{{ .B }}"}}
        web:
          <<: *server
          healthcheck: {test: "wget -qO- web/passwd && test ! -e /bad", interval: 1s, retries: 3}
      networks: {default: {ipam: {config: [{subnet: 172.29.0.0/24}]}}}
      """;

  @Test
  void servicesShareAreClosedInAndOutliveTheirChecks(EngineHost host, @TempDir Path folder)
      throws IOException {
    String file = Files.writeString(folder.resolve("compose.yaml"), FILE).toString();
    try (SkepDaemon daemon = SkepDaemon.start(host)) {
      DockerCli docker = daemon.docker();
      docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      assertThat(daemon.skep("deploy", "-c", file, "--resolve-image=never", "s").orThrow())
          .startsWith("Read as a Compose file");
      assertThat(docker.lines("exec", "s_sealed.1", "sh", "-c", "ls /sys/class/net; echo $A"))
          .contains("lo", "{{ .B }}")
          .doesNotContain("eth0");

      assertThat(docker.ok("exec", "s_vpn.1", "sh", "-c", "touch /shared/a; cat /proc/mounts"))
          .containsPattern("/scratch tmpfs rw,nosuid,nodev,relatime,size=1024k,mode=1770")
          .containsPattern("/dev/shm tmpfs .*size=2048k");
      assertThat(docker.ok("exec", "s_sealed.1", "ls", "/shared")).isEqualTo("a");
      docker.ok("exec", "s_web.1", "touch", "/bad");
      docker.ok("kill", docker.ok("ps", "-qf", "name=s_vpn"));
      await()
          .ignoreExceptions()
          .untilAsserted(
              () -> {
                assertThat(docker.ok("service", "ps", "--no-trunc", "s_app")).contains("has ended");
                assertThat(docker.ok("service", "ps", "--no-trunc", "s_web"))
                    .contains("check fails");
                assertThat(
                        docker.ok(
                            "exec",
                            "s_app.1",
                            "sh",
                            "-ec",
                            "for h in localhost tunnel web; do wget -qO- $h/passwd; done; ip a"))
                    .contains("172.29.0.2/24");
              });
      assertThat(docker.lines("service", "ps", "-q", "s_web")).hasSize(1);
      assertThat(daemon.skep("output", "s_web").orThrow()).contains("health check", "root:");
    } finally {
      host.removeContainers();
    }
  }
}
