package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.cli.Main;
import io.skep.journal.cassandra.TestKeyspace;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backup, restore, export and retention of a swarm whose events are in Cassandra. */
@Tag("cassandra")
@Tag("exhaustive")
final class CassandraHistoryTest {
  private final TestKeyspace keyspace = new TestKeyspace();

  @TempDir Path folder;

  @AfterEach
  void close() {
    keyspace.close();
  }

  @Test
  void aBackupOfItIsRestoredAndItsExportVerifies() throws IOException {
    try (LocalDaemon daemon = daemon()) {
      daemon.init();
      daemon.create("web");
      daemon.awaitRunning(1);
      Files.writeString(folder.resolve("key"), daemon.skep("backup", folder + "/file").orThrow());
      daemon.skep("export", "--out", folder + "/export").orThrow();
      LocalDaemon.run(Main.commandLine(), "verify", folder + "/export").orThrow();
    }
    LocalDaemon.restore(folder.resolve("key"), folder.resolve("new"), folder + "/file").orThrow();
    try (LocalDaemon restored = new LocalDaemon(folder.resolve("new"))) {
      assertThat(restored.get("/services/web").at("/Spec/Name").asText()).isEqualTo("web");
      restored.awaitRunning(1);
    }
  }

  @Test
  void whatTheRetentionHasRemovedIsNoLoss() throws IOException {
    try (LocalDaemon daemon =
        new LocalDaemon(
            folder.resolve("data"),
            keyspace.lines(),
            "skep.retention.age = 1s",
            "skep.api.key-memory = 1s")) {
      daemon.init();
      daemon.create("gone");
      daemon.awaitRunning(1);
      daemon.skep("api", "DELETE", "/services/gone").orThrow();
      await().until(() -> daemon.skep("retention").out().contains("have lost their content"));
    }
    try (LocalDaemon daemon = daemon()) {
      assertThat(
              LocalDaemon.run(
                      DaemonMain.commandLine(),
                      "journal",
                      "check",
                      "--data-dir",
                      folder + "/data",
                      "--config",
                      folder + "/data.conf")
                  .orThrow())
          .startsWith("Cassandra has all");
      daemon.create("web");
      daemon.awaitRunning(1);
      assertThat(daemon.skep("log").orThrow()).contains("removed the event's content");
      daemon.skep("export", "--out", folder + "/export").orThrow();
    }
  }

  private LocalDaemon daemon() throws IOException {
    return new LocalDaemon(folder.resolve("data"), keyspace.lines());
  }
}
