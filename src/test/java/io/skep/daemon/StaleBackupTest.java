package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A manager without a leader once saved its old data with success, and pruned good backups. */
@Tag("integration")
final class StaleBackupTest {
  @TempDir Path folder;

  @Test
  void aManagerWithoutALeaderSavesItsDataOnlyIfAskedTo() throws IOException {
    Path nightly = Files.createDirectory(folder.resolve("nightly"));
    String[] good;
    try (LocalDaemon left = new LocalDaemon(folder.resolve("left"), "skep.leader-wait = 2s")) {
      try (LocalDaemon lost = new LocalDaemon(folder.resolve("lost"), "skep.leader-wait = 2s")) {
        left.join(lost, lost.init(), "Manager");
        await()
            .ignoreExceptions()
            .until(() -> lost.get("/nodes").findValues("Reachability").size() == 2);
        lost.create("web");
        assertThat(left.skep("backup", nightly.toString(), "--allow-stale").err()).isEmpty();
        good = nightly.toFile().list();
        assertThat(good).singleElement().asString().doesNotContain("stale");
      }
      Ran refused = left.skep("backup", nightly.toString(), "--keep", "1");
      assertThat(refused.exit()).isOne();
      assertThat(refused.err()).contains("no backup was made", "--allow-stale");
      assertThat(nightly.toFile().list()).containsExactly(good);
    }
    try (LocalDaemon left = new LocalDaemon(folder.resolve("left"), "skep.leader-wait = 2s")) {
      Ran stale = left.skep("backup", nightly.toString(), "--keep", "1", "--allow-stale", "--json");
      Files.writeString(folder.resolve("key"), stale.orThrow());
      assertThat(stale.err()).contains("may lack acknowledged changes");
      assertThat(nightly.toFile().list()).hasSize(2).contains(good);
    }
    String file = LocalDaemon.json(Files.readString(folder.resolve("key"))).path("file").asText();
    String restore =
        "restore %s --key-file %2$s/key --to %2$s/new --advertise-addr 127.0.0.1"
            .formatted(file, folder);
    assertThat(LocalDaemon.run(DaemonMain.commandLine(), restore.split(" ")).orThrow())
        .contains("services: 1");
  }
}
