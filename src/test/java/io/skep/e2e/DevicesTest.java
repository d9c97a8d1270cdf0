package io.skep.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** Devices that the engine finds by CDI go to the services that reserve them. */
@EngineTest
final class DevicesTest {
  private static final Duration SOON = Duration.ofSeconds(90);

  @Test
  void eachTaskGetsADeviceOfItsOwn(EngineHost host) {
    Assumptions.assumeTrue(
        host.docker().ok("version", "-f", "{{.Server.APIVersion}}").compareTo("1.50") >= 0,
        "needs API 1.50");
    String devices =
        Stream.of("0", "1", "all", "GPU-a")
            .map(
                name ->
                    "{name: '%1$s', containerEdits: {deviceNodes: [{path: /dev/gpu%1$s, hostPath: /dev/zero}]}}"
                        .formatted(name))
            .collect(Collectors.joining(", "));
    Ran.of(
            SOON,
            host.inside(
                List.of(
                    "sh",
                    "-c",
                    "mkdir -p /run/cdi; echo \"$0\" >/run/cdi/gpu.yaml",
                    "{cdiVersion: 0.5.0, kind: example.com/gpu, devices: [" + devices + "]}")))
        .orThrow();
    try (SkepDaemon daemon = SkepDaemon.start(host)) {
      DockerCli docker = daemon.docker();
      docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      docker.ok(
          "service create -d --name ml --replicas 3 --generic-resource example.com/gpu=1 busybox sleep 999"
              .split(" "));
      List<String> containers =
          await().atMost(SOON).until(() -> docker.lines("ps", "-q"), all -> all.size() == 2);
      assertThat(containers)
          .map(id -> docker.ok("exec", id, "sh", "-c", "ls /dev/gpu*"))
          .containsExactlyInAnyOrder("/dev/gpu0", "/dev/gpu1");
      assertThat(docker.ok("service", "ps", "--no-trunc", "ml")).contains("insufficient resources");
    } finally {
      Ran.of(SOON, host.inside(List.of("rm", "/run/cdi/gpu.yaml")));
    }
  }
}
