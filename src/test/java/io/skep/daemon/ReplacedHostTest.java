package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.memory.InMemoryEngine;
import io.skep.api.http.ListenAddress;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new node with the name and address of an earlier one may or may not have its disk. */
@Tag("integration")
class ReplacedHostTest {
  @TempDir Path folder;

  @Test
  void aSlotThatNeverMovesWaitsUnlessTheHostHasItsData() throws IOException {
    try (LocalDaemon old = daemon("old")) {
      old.init();
      old.post("/services/create", spec("kept", "never"));
      old.post("/services/create", spec("lost", "never"));
      old.post("/services/create", spec("emptied", "never"));
      old.post("/services/create", spec("cache", "0s"));
      old.awaitRunning(4);
      for (String name : List.of("kept", "lost", "emptied", "cache")) {
        Files.writeString(folder.resolve("old-disk/" + name + "/_data/table"), "one");
      }
      await()
          .untilAsserted(
              () ->
                  assertThat(
                          old.get("/skep/v1/data")
                              .path("volumes")
                              .valueStream()
                              .map(it -> it.path("state").asText()))
                      .containsOnly("filled", "empty")
                      .filteredOn("filled"::equals)
                      .hasSize(4));
      Files.writeString(
          folder.resolve("key"), old.skep("backup", folder + "/backup", "--json").orThrow());
    }
    String restore =
        "restore %1$s/backup --key-file %1$s/key --to %1$s/new --advertise-addr 127.0.0.1 --listen-addr 127.0.0.1:%2$d"
            .formatted(folder, FreePorts.next());
    LocalDaemon.run(DaemonMain.commandLine(), restore.split(" ", -1)).orThrow();
    Files.writeString(volume("kept").resolve("table"), "one");
    Path emptied = volume("emptied");

    try (LocalDaemon restored = daemon("new")) {
      await()
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  assertThat(errors(restored))
                      .filteredOn(error -> error.startsWith("waiting for its data"))
                      .hasSize(2)
                      .anyMatch(error -> error.contains("volume lost is missing or empty"))
                      .anyMatch(error -> error.contains("volume emptied is missing or empty")));
      restored.awaitRunning(2);
      assertThat(restored.engine().containers()).hasSize(2);
      List<String> why = restored.skep("why", "lost").out().lines().toList();
      assertThat(why.getFirst())
          .contains("FAILING")
          .contains("volume lost on")
          .containsOnlyOnce("is missing or empty");
      assertThat(restored.skep("health").out()).contains("lost is failing");
      assertThat(restored.skep("why", "cache").out()).contains("DEGRADED", "has lost its data");

      Files.writeString(emptied.resolve("table"), "copied back");
      restored.awaitRunning(3);

      String advice =
          why.stream()
              .filter(line -> line.contains("skep data start-empty"))
              .findFirst()
              .orElseThrow();
      restored
          .skep(advice.replaceAll(".*skep (data .*?) +#.*", "$1 --yes").split(" ", -1))
          .orThrow();
      restored.awaitRunning(4);
    }
  }

  /** The second volume of each service is always empty. */
  private static String spec(String name, String policy) {
    return ("{'Name':'%1$s','Labels':{'io.skep.data.move':'%2$s'},"
            + "'TaskTemplate':{'ContainerSpec':{'Image':'a:1','Mounts':["
            + "{'Type':'volume','Source':'%1$s','Target':'/d'},"
            + "{'Type':'volume','Source':'%1$s-dumps','Target':'/dumps'}]}}}")
        .formatted(name, policy);
  }

  private static List<String> errors(LocalDaemon daemon) {
    return daemon.get("/tasks").findValuesAsText("Err");
  }

  private Path volume(String name) throws IOException {
    return Files.createDirectories(folder.resolve("new-disk").resolve(name).resolve("_data"));
  }

  private LocalDaemon daemon(String name) throws IOException {
    Path volumes = Files.createDirectories(folder.resolve(name + "-disk"));
    return new LocalDaemon(
        folder.resolve(name),
        ListenAddress.parse("unix://" + volumes + ".none"),
        engine -> ((InMemoryEngine) engine).withVolumes(volumes));
  }
}
