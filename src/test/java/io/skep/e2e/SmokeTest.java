package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.FreePorts;
import io.skep.testbed.JsonServer;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher starts a real daemon, which keeps a write over kill -9. Needs no root. */
final class SmokeTest {

  @TempDir Path folder;
  private Process daemon;

  @AfterEach
  void kill() throws InterruptedException {
    daemon.destroyForcibly().waitFor();
  }

  @Test
  void aServiceSurvivesACrashAndHasItsAuthor() throws IOException, InterruptedException {
    try (JsonServer engine = new JsonServer()) {
      engine.answer("/info", "{'Name':'smoke','OSType':'linux','NCPU':1}");
      engine.answer("/version", "{'ApiVersion':'1.47'}");
      start(engine);
      post(
          "/swarm/init",
          "{'ListenAddr':'127.0.0.1:%d','AdvertiseAddr':'127.0.0.1'}".formatted(FreePorts.next()));
      post(
          "/services/create",
          "{'Name':'web','Mode':{'Replicated':{'Replicas':0}},'TaskTemplate':{'ContainerSpec':{'Image':'a:1'}}}");

      kill();
      start(engine);

      await()
          .untilAsserted(
              () ->
                  assertThat(Ran.of(skep("why", "web")).orThrow())
                      .contains(System.getProperty("user.name") + " created web: image a:1"));
      daemon.destroy();
      assertThat(daemon.waitFor()).isZero();
    }
  }

  private void start(JsonServer engine) throws IOException {
    Path log = folder.resolve("log");
    daemon =
        skep(
                "daemon",
                "--data-dir",
                folder + "/data",
                "--engine",
                engine.url().replace("http", "tcp"))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    await().untilAsserted(() -> assertThat(log).content().contains("skep: ready"));
  }

  private void post(String path, String body) {
    Ran.of(skep("api", "POST", path, "-d", body.replace('\'', '"'))).orThrow();
  }

  private ProcessBuilder skep(String... arguments) {
    ProcessBuilder command = new ProcessBuilder("./skep");
    command.command().addAll(List.of(arguments));
    command.command().addAll(List.of("--host", "unix://" + folder + "/skep.sock"));
    command.environment().putAll(Map.of("SKEP_NO_BUILD", "1", "SKEP_NO_AOT", "1"));
    return command;
  }
}
