package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.api.http.ListenAddress;
import io.skep.cli.Main;
import io.skep.membership.hosts.SetupPlan;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code skep doctor} and {@code skep config check}. */
@Tag("integration")
final class DoctorTest {
  @TempDir Path folder;

  @Test
  void namesWhatIsWrongAndKeepsSecretsOutOfTheBundle() throws IOException {
    try (LocalDaemon daemon = new LocalDaemon(folder.resolve("data"))) {
      daemon.init();
      daemon.post(
          "/services/create",
          "{'Name':'web','Labels':{'a':'hush'},'TaskTemplate':{'ContainerSpec':{'Image':'a','Env':['P=hush'],'Args':['hush']}}}");
      daemon.awaitRunning(1);
      Ran ran = daemon.skep("doctor", "--bundle", folder + "/bundle.zip");
      assertThat(ran.exit()).isOne();
      assertThat(ran.out())
          .containsPattern("engine +error +Cannot connect")
          .containsPattern("ports +ok")
          .containsPattern("versions +ok");
    }
    StringBuilder all = new StringBuilder();
    try (ZipFile zip = new ZipFile(folder + "/bundle.zip")) {
      for (ZipEntry entry : zip.stream().toList()) {
        all.append(new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    assertThat(all)
        .contains("\"web\"", "skep_tasks")
        .doesNotContain("hush", "SWMTKN", "PRIVATE KEY");
  }

  @Test
  void runsAllChecksIfTheEngineDoesNotListItsPlugins() throws IOException {
    ListenAddress missing = ListenAddress.parse("unix://" + folder + "/none");
    try (LocalDaemon daemon =
        new LocalDaemon(folder.resolve("data"), missing, DoctorTest::withoutPluginList)) {
      daemon.init();
      assertThat(daemon.skep("doctor").out())
          .containsPattern("plugins +warning +CSI plugins were not checked")
          .containsPattern("ports +ok");
    }
  }

  @Test
  void doesNotRepeatTheLastKnownQuorumAfterItsLoss() throws IOException {
    try (LocalDaemon first = new LocalDaemon(folder.resolve("a"))) {
      try (LocalDaemon second = new LocalDaemon(folder.resolve("b"))) {
        second.join(first, first.init(), "Manager");
        await().until(() -> first.skep("doctor").out().contains("2 of 2 managers are reachable"));
      }
      await()
          .untilAsserted(
              () ->
                  assertThat(first.skep("doctor").out())
                      .containsPattern("quorum +error +This manager reaches no leader")
                      .doesNotContainPattern("(duties|managers|nodes) +ok"));
    }
  }

  @Test
  void warnsOnAManagerThatLacksTheDailyBackupOfItsSwarm() throws IOException {
    try (LocalDaemon daemon = new LocalDaemon(folder.resolve("data"))) {
      daemon.init();
      assertThat(daemon.skep("doctor").out()).doesNotContain("daily backup");
      JsonNode swarm = daemon.get("/swarm");
      ObjectNode spec = swarm.withObject("Spec");
      spec.withObject("Labels").put(SetupPlan.LABEL, "true");
      daemon.post("/swarm/update?version=" + swarm.at("/Version/Index"), spec.toString());
      assertThat(daemon.skep("doctor").out()).containsPattern("backup +warning +.*no daily backup");
    }
  }

  private static Engine withoutPluginList(Engine engine) {
    return (Engine)
        Proxy.newProxyInstance(
            Engine.class.getClassLoader(),
            new Class<?>[] {Engine.class},
            (_, method, arguments) -> {
              if (method.getName().equals("plugins")) {
                throw EngineException.unavailable(EngineException.NOT_RUNNING_MESSAGE);
              }
              try {
                return method.invoke(engine, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  void saysHowToStartADaemonThatDoesNotRun() {
    assertThat(LocalDaemon.run(Main.commandLine(), "doctor", "-H", folder + "/none").out())
        .contains("systemctl status skep");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "skep.jornal = raft",
        "skep.retention.age = soon",
        "skep.raft-journal.entry-bytes = many",
        "skep {"
      })
  void wrongSettingsAreReportedWithTheirLine(String line) throws IOException {
    Ran ran =
        LocalDaemon.run(
            DaemonMain.commandLine(),
            "config",
            "check",
            Files.writeString(folder.resolve("skep.conf"), line).toString());
    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains("skep.conf: 1");
  }
}
