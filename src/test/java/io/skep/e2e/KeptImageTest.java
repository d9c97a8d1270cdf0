package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.ServedImages;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** A service with data keeps the host's image while its tag moves, on a real engine. */
@EngineTest
final class KeptImageTest {

  private static String project(String image) {
    return "services: {db: {image: '%s', restart: always, network_mode: none, volumes: [/data]}}"
        .formatted(image);
  }

  private static String container(DockerCli engine) {
    return engine.ok("ps", "-q", "-f", "name=shop_db").strip();
  }

  private static String running(DockerCli engine) {
    return engine.ok("inspect", "-f", "{{.Image}}", container(engine));
  }

  private static String tagged(DockerCli engine, String name) {
    return engine.ok("image", "inspect", "-f", "{{.Id}}", name);
  }

  /** Gives the tag {@code db:latest} to a new image that declares this volume. */
  private static void tagWithVolume(DockerCli engine, String path) {
    String model = engine.ok("create", "busybox", "sleep", "999");
    engine.ok("commit", "-c", "VOLUME " + path, model, "db:latest");
    engine.ok("rm", model);
  }

  @Test
  void itsVolumesAreThoseThatTheKeptImageDeclares(EngineHost host) throws IOException {
    try (SkepDaemon daemon = SkepDaemon.start(host)) {
      DockerCli engine = host.docker();
      Path file = Files.createDirectories(host.folder().resolve("shop")).resolve("compose.yaml");
      String project = project("db:latest").replace("restart:", "stop_signal: KILL, restart:");
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      tagWithVolume(engine, "/old");
      Files.writeString(file, project);
      daemon.skep("deploy", "-c", "" + file, "--resolve-image=never", "shop").orThrow();
      engine.ok("exec", container(engine), "touch", "/old/row");

      tagWithVolume(engine, "/new");
      Files.writeString(file, project.replace("restart:", "init: true, restart:"));
      daemon.skep("deploy", "-c", "" + file, "--resolve-image=never", "shop").orThrow();

      assertThat(engine.ok("exec", container(engine), "ls", "/old")).isEqualTo("row");
    }
  }

  @Test
  void onlyResolveImageAlwaysUpdatesIt(EngineHost host) throws IOException {
    try (ServedImages registry = new ServedImages(host);
        SkepDaemon daemon = SkepDaemon.start(host)) {
      DockerCli engine = host.docker();
      String name = registry.name("latest");
      Path folder = Files.createDirectories(host.folder().resolve("shop"));
      String file = Files.writeString(folder.resolve("compose.yaml"), project(name)).toString();
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      registry.push(1, "latest");
      engine.ok("pull", name);
      String first = tagged(engine, name);
      registry.push(1, "latest");

      assertThat(daemon.skep("deploy", "-c", file, "shop").orThrow())
          .containsPattern("note: shop_db: the image is kept .* --resolve-image always");
      assertThat(running(engine)).isEqualTo(first);

      engine.ok("pull", name);
      String second = tagged(engine, name);
      daemon.skep("restart", "shop").orThrow();
      String restarted = container(engine);
      Files.writeString(Path.of(file), project(name).replace("restart:", "init: true, restart:"));
      daemon.skep("deploy", "-c", file, "shop").orThrow();
      assertThat(container(engine)).isNotEqualTo(restarted);
      assertThat(running(engine)).isEqualTo(first).isNotEqualTo(second);

      registry.push(1, "latest");
      daemon.skep("deploy", "-c", file, "--resolve-image=always", "shop").orThrow();
      assertThat(running(engine)).isNotIn(first, second);
      await().until(() -> tagged(engine, name).equals(running(engine)));

      registry.push(1, "latest");
      assertThat(daemon.skep("deploy", "-c", file, "shop").orThrow()).contains("needs no change");
    }
  }
}
