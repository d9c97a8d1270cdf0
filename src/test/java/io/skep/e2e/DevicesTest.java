package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** Devices go to the services that name them in a label, or reserve them. */
@EngineTest
final class DevicesTest {

  @Test
  void aTaskGetsTheDevicesOfItsSpecAndNotThoseOfItsImage(EngineHost host) {
    try (SkepDaemon daemon = SkepDaemon.start(host)) {
      DockerCli docker = daemon.docker();
      docker.ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      docker.ok(
          "commit",
          "-c",
          "LABEL io.skep.devices=/dev/zero:/dev/given",
          docker.ok("create", "busybox"),
          "labelled");
      String image = docker.ok("inspect", "-f", "{{.Id}}", "labelled");
      create(docker, "given", "io.skep.devices=/dev/zero:/dev/given:r", image).orThrow();
      create(docker, "plain", "other=label", image).orThrow();
      create(docker, "missing", "io.skep.devices=/dev/absent", image).orThrow();

      String given = container(docker, "given");
      assertThat(docker.ok("exec", given, "sh", "-c", "head -c 5 /dev/given | wc -c"))
          .isEqualTo("5");
      assertThat(docker.ok("inspect", "-f", "{{json .HostConfig.Devices}}", given))
          .contains("\"r\"");
      assertThat(docker.ok("exec", container(docker, "plain"), "ls", "/dev"))
          .doesNotContain("given");
      assertThat(create(docker, "wrong", "io.skep.devices=fuse", image).err())
          .contains("\"fuse\" (expected");
      await()
          .untilAsserted(
              () ->
                  assertThat(docker.ok("service", "ps", "--no-trunc", "missing"))
                      .contains("custom device", "/dev/absent", "no such file"));
    }
  }

  private static Ran create(DockerCli docker, String name, String label, String image) {
    return docker.run(
        "service create -d --no-resolve-image --name %s --container-label %s %s sleep 999"
            .formatted(name, label, image)
            .split(" "));
  }

  private static String container(DockerCli docker, String service) {
    return await().until(() -> docker.ok("ps", "-q", "-f", "name=" + service), id -> !id.isEmpty());
  }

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
      String image = docker.ok("inspect", "-f", "{{.Id}}", "busybox");
      docker.ok(
          "service create -d --no-resolve-image --name ml --replicas 3 --generic-resource example.com/gpu=1 %s sleep 999"
              .formatted(image)
              .split(" "));
      List<String> containers =
          await().until(() -> docker.lines("ps", "-q"), all -> all.size() == 2);
      assertThat(containers)
          .map(id -> docker.ok("exec", id, "sh", "-c", "ls /dev/gpu*"))
          .containsExactlyInAnyOrder("/dev/gpu0", "/dev/gpu1");
      assertThat(docker.ok("service", "ps", "--no-trunc", "ml")).contains("insufficient resources");

      create(docker, "named", "io.skep.devices=example.com/gpu=all", image).orThrow();
      assertThat(docker.ok("exec", container(docker, "named"), "ls", "/dev")).contains("gpuall");
    } finally {
      Ran.of(host.inside(List.of("rm", "/run/cdi/gpu.yaml")));
    }
  }
}
