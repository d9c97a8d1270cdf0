package io.skep.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.Main;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code skep backup} and {@code skep restore FILE}. */
@Tag("integration")
final class BackupTest {
  @TempDir Path folder;

  @Test
  void aNewManagerTakesOverTheWorkersOfALostOne() throws IOException {
    try (LocalDaemon worker = new LocalDaemon(folder.resolve("worker"))) {
      String address;
      JsonNode task;
      try (LocalDaemon lost = new LocalDaemon(folder.resolve("lost"))) {
        address = lost.init();
        worker.join(lost, address, "Worker");
        lost.post("/configs/create", "{'Name':'kept','Data':'eA=='}");
        onWorker(lost, "web");
        task = lost.awaitRunning(1).getFirst().path("ID");
        Files.writeString(folder.resolve("key"), lost.skep("backup", folder + "/file").orThrow());
      }
      try (LocalDaemon lost = new LocalDaemon(folder.resolve("lost"))) {
        onWorker(lost, "later"); // in a term that the backup does not know
        lost.awaitRunning(2);
      }
      restore("file", "key", "--take-over", "--listen-addr", address).orThrow();
      try (LocalDaemon restored = new LocalDaemon(folder.resolve("new"))) {
        assertThat(restored.get("/configs/kept").at("/Spec/Data").asText()).isEqualTo("eA==");
        assertThat(restored.get("/services")).hasSize(1);
        onWorker(restored, "new");
        assertThat(restored.awaitRunning(2)).extracting(each -> each.path("ID")).contains(task);
      }
    }
  }

  @Test
  void onlyAWholeFileWithItsKeyIsRestored() throws IOException {
    try (LocalDaemon old = new LocalDaemon(folder.resolve("old"))) {
      assertThat(old.skep("backup", folder + "/file").err()).contains("not a swarm manager");
      old.init();
      Files.writeString(folder.resolve("key"), old.skep("backup", folder + "/file").orThrow());
      assertThat(old.skep("backup", folder + "/file", "-r", "age1x").err())
          .contains("expected: a public key");
      Path nightly = Files.createDirectory(folder.resolve("nightly"));
      Files.createFile(nightly.resolve("other.age"));
      for (int night = 0; night < 3; night++) {
        Files.writeString(
            folder.resolve("wrong"),
            old.skep("backup", "--keep", "2", nightly.toString()).orThrow());
      }
      assertThat(nightly.toFile().list()).hasSize(3).contains("other.age");
    }
    byte[] bytes = Files.readAllBytes(folder.resolve("file"));
    Files.write(folder.resolve("cut"), Arrays.copyOf(bytes, bytes.length - 1));
    Files.createFile(folder.resolve("empty"));
    bytes[bytes.length / 2] ^= 1;
    Files.write(folder.resolve("changed"), bytes);
    for (Ran refused :
        List.of(
            restore("file", "wrong"),
            restore("file", "empty"),
            restore("cut", "key"),
            restore("changed", "key"),
            restore("empty", "key"))) {
      assertThat(refused.exit()).isOne();
      assertThat(refused.err()).startsWith("skep: ").hasLineCount(1);
    }
    assertThat(
            LocalDaemon.run(
                    DaemonMain.commandLine(),
                    "restore",
                    folder + "/empty",
                    "--data-dir",
                    folder + "/new")
                .err())
        .contains("expected: --to " + folder + "/new");
    assertThat(LocalDaemon.run(Main.commandLine(), "export", "--out", folder + "/file").err())
        .contains("is a backup");
    assertThat(restore("file", "key", "--dry-run").orThrow()).startsWith("would restore");
    assertThat(restore("cut", "key", "--dry-run").exit()).isOne();
    assertThat(folder.resolve("new/swarm")).doesNotExist();
    assertThat(restore("file", "key").orThrow()).startsWith("restored");
  }

  private static void onWorker(LocalDaemon manager, String name) {
    manager.post(
        "/services/create",
        "{'Name':'%s','TaskTemplate':{'ContainerSpec':{'Image':'a'},'Placement':{'Constraints':['node.role==worker']}}}"
            .formatted(name));
  }

  private Ran restore(String file, String key, String... more) {
    String usual =
        "restore %1$s/%2$s --key-file %1$s/%3$s --to %1$s/new --advertise-addr 127.0.0.1 "
            .formatted(folder, file, key);
    return LocalDaemon.run(DaemonMain.commandLine(), (usual + String.join(" ", more)).split(" "));
  }
}
