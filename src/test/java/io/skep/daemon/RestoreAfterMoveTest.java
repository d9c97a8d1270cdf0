package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.api.http.ListenAddress;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup that is older than a move would start the database on the empty volume. */
@Tag("integration")
class RestoreAfterMoveTest {
  @TempDir Path folder;

  @Test
  void aSlotWaitsWhereItsDataHaveLeft() throws IOException {
    try (LocalDaemon old = daemon("old", "disk");
        LocalDaemon next = daemon("next", "next-disk")) {
      String address = old.init();
      old.engine().volumes().create("rows", Map.of(), Map.of());
      Files.writeString(folder.resolve("disk/rows/_data/table"), "one");
      old.post(
          "/services/create",
          "{'Name':'db','TaskTemplate':{'ContainerSpec':{'Image':'a:1',"
              + "'Mounts':[{'Type':'volume','Source':'rows','Target':'/d'}]}}}");
      old.awaitRunning(1);
      Files.writeString(
          folder.resolve("key"), old.skep("backup", folder + "/backup", "--json").orThrow());
      next.join(old, address, "Worker");
      await().until(() -> old.skep("data", "move", "--dry-run", "db").exit() == 0);
      old.skep("data", "move", "--yes", "db").orThrow();
    }
    String restore =
        "restore %1$s/backup --key-file %1$s/key --to %1$s/new --advertise-addr 127.0.0.1 --listen-addr 127.0.0.1:%2$d"
            .formatted(folder, FreePorts.next());
    LocalDaemon.run(DaemonMain.commandLine(), restore.split(" ", -1)).orThrow();

    try (LocalDaemon restored = daemon("new", "disk")) {
      await()
          .ignoreExceptions()
          .untilAsserted(
              () ->
                  assertThat(
                          restored.get("/tasks").findValues("Err").stream().map(JsonNode::asText))
                      .anyMatch(
                          it -> it.startsWith("waiting for its data: volume rows has moved to")));
      assertThat(restored.engine().containers()).isEmpty();

      restored.engine().volumes().create("rows", Map.of(), Map.of());
      Files.writeString(folder.resolve("disk/rows/_data/table"), "copied back");
      restored.awaitRunning(1);
    }
  }

  private LocalDaemon daemon(String name, String disk) throws IOException {
    Path volumes = Files.createDirectories(folder.resolve(disk));
    return new LocalDaemon(
        folder.resolve(name),
        ListenAddress.parse("unix://" + volumes + ".none"),
        engine -> ((InMemoryEngine) engine).withVolumes(volumes));
  }
}
