package io.skep.multijvm;

import static io.skep.multijvm.VolumeSwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import io.skep.testbed.csi.TestDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A CSI driver that is no plugin, named by its socket in the settings. */
@EngineTest
@Tag("exhaustive")
final class SocketDriverTest {
  private static final String GRPC = " io.grpc.";

  @Test
  void itServesATaskWithADriversSecretAndOnlyThenIsGrpcLoaded(@TempDir Path folder)
      throws IOException {
    Ran.of(List.of("sh", "src/test/resources/plugin/make.sh", folder + "/p", "secrets")).orThrow();
    try (TestDriver driver = TestDriver.start().demandSecrets(Map.of("token", "open-sesame"));
        Lan lan = Lan.start();
        EngineHost host = EngineHost.start("socket", lan, "", 0)) {
      Path settings = Files.writeString(folder.resolve("skep.conf"), "");
      Path classes = folder.resolve("classes.txt");
      SkepDaemon skep =
          SkepDaemon.prepared(
              host, host.folder().resolve("state"), "--config", settings.toString());
      // Unlike JAVA_TOOL_OPTIONS, this comes after the -Xlog:disable of the launcher.
      skep.environment("_JAVA_OPTIONS", "-Xlog:class+load:file=" + classes);
      skep.restart();
      DockerCli docker = skep.docker();
      docker.ok("swarm", "init", "--advertise-addr", host.address());
      docker.ok("plugin", "create", "vault", folder + "/p");
      docker.ok("plugin", "enable", "vault");
      docker.ok("secret", "create", "--driver=vault", "password");
      docker.ok(
          "secret",
          "create",
          "token",
          Files.writeString(folder.resolve("t"), "open-sesame").toString());
      docker.ok("volume create -d store --type=mount --secret=token=token data".split(" "));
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
      soon(
          () ->
              assertThat(docker.ok("service", "ps", "--no-trunc", "db"))
                  .contains("is not installed"));
      assertThat(classes).content().contains("HostDrivers").doesNotContain(GRPC);

      skep.stop();
      Files.writeString(settings, "skep.volumes.drivers = [\"store=" + driver.socket(host) + "\"]");
      skep.restart();
      soon(() -> assertThat(Files.readAllLines(driver.folder("data").resolve("seen"))).hasSize(1));
      docker.ok("service", "update", "-d", "--force", "db");
      soon(
          () ->
              assertThat(Files.readAllLines(driver.folder("data").resolve("seen")))
                  .hasSize(2)
                  .allMatch(line -> line.startsWith("hush-")));
      assertThat(classes).content().contains(GRPC);
      assertThat(docker.run("secret", "rm", "token").err())
          .contains("in use by the following volume: data");
      assertThat(skep.skep("log", "--json").orThrow() + skep.log())
          .contains("VolumeMounted")
          .doesNotContain("open-sesame");

      docker.ok("service", "rm", "db");
      soon(() -> docker.ok("volume", "rm", "data"));
      soon(() -> assertThat(driver.volumes()).isEmpty());
      assertThat(driver.violations()).isEmpty();
    }
  }
}
