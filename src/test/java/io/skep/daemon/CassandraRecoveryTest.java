package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.RawClient;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.external.files.Directories;
import io.skep.journal.cassandra.TestKeyspace;
import io.skep.testbed.Advice;
import io.skep.testbed.FreePorts;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of docs/cassandra.md, with a whole daemon. */
@Tag("cassandra")
final class CassandraRecoveryTest {
  private final TestKeyspace keyspace = new TestKeyspace();

  @TempDir Path folder;

  @AfterEach
  void close() {
    keyspace.close();
  }

  @Test
  void aRunningSwarmSaysWhatIsMissingAndGoesOnAfterTheRepair() throws IOException {
    try (LocalDaemon daemon = daemon()) {
      daemon.init();
      daemon.create("web");
      daemon.awaitRunning(1);
      assertThat(journal("check").orThrow()).startsWith("Cassandra has all");
      long last = keyspace.highest();
      keyspace.loseLog(last - 2, last);
      assertThat(awaitRefusal(daemon)).contains("skep journal check");
      assertThat(daemon.skep("health").out()).contains("has lost events " + (last - 2));
      assertThat(daemon.get("/services")).hasSize(1);
      try (RawClient client =
          RawClient.connect(DaemonOptions.parseAddress("host", daemon.host()))) {
        client.send("GET /services HTTP/1.1\r\nHost: skep\r\nX-Skep-Stale: allowed\r\n\r\n");
        assertThat(client.answer("GET").header("X-Skep-Stale"))
            .startsWith("the journal takes no writes");
      }
      Ran check = journal("check");
      assertThat(check.exit()).isOne();
      assertThat(check.out()).startsWith("missing: events " + (last - 2) + " to " + last);
      assertThat(offline(Advice.arguments(check.out(), "skep journal repair")).orThrow())
          .startsWith("events put back: 3");
      awaitWrites(daemon);
      daemon.create("later");
      daemon.awaitRunning(2);
      daemon.skep("export", "--out", folder + "/export").orThrow();
    }
  }

  @Test
  @Tag("exhaustive")
  void aBackupFillsWhatNoManagerHasAndTheRestIsGivenUp() throws IOException {
    long backedUp;
    try (LocalDaemon daemon = daemon()) {
      daemon.init();
      config(daemon, "kept").orThrow();
      backedUp = keyspace.highest();
      Files.writeString(folder.resolve("key"), daemon.skep("backup", folder + "/file").orThrow());
      config(daemon, "lost").orThrow();
    }
    forgetRows(keyspace.highest());
    List.of("skep_log", "skep_terms", "messages")
        .forEach(table -> keyspace.run("TRUNCATE ks." + table));
    Ran partly = journal("repair", folder + "/file", "--key-file", folder + "/key");
    assertThat(partly.exit()).as(partly.toString()).isOne();
    assertThat(keyspace.highest()).isGreaterThanOrEqualTo(backedUp);
    assertThat(journal("copy", "--from", "cassandra", "--to", "raft").err())
        .contains("Cassandra has lost event");
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Path state = folder.resolve("data/swarm/state.json");
      ObjectNode known = (ObjectNode) LocalDaemon.json(Files.readString(state));
      known.putArray("managers").add("127.0.0.1:" + other.getLocalPort());
      Files.writeString(state, known.toString());
      assertThat(journal("repair", "--accept-loss").err())
          .contains("the loss was not accepted", ":" + other.getLocalPort());
    }
    assertThat(journal("repair", "--accept-loss").orThrow())
        .contains("abandoned: event", "swarm/tree.lost-", "revoked access");
    try (LocalDaemon daemon = daemon()) {
      awaitWrites(daemon);
      assertThat(daemon.get("/configs").findValuesAsText("Name"))
          .contains("kept")
          .doesNotContain("lost");
      assertThat(daemon.skep("log", "--json").orThrow())
          .contains("skep journal repair --accept-loss: event");
      daemon.skep("export", "--out", folder + "/export").orThrow();
    }
  }

  @Test
  @Tag("exhaustive")
  void aSwarmIsRestoredFromBeforeAHoleThatNothingFills() throws IOException {
    long hole;
    try (LocalDaemon daemon = daemon()) {
      daemon.init();
      config(daemon, "kept").orThrow();
      config(daemon, "lost").orThrow();
      hole = daemon.get("/configs/lost").at("/Version/Index").asLong();
      config(daemon, "later").orThrow();
    }
    forgetRows(keyspace.highest());
    keyspace.loseLog(hole, hole);
    keyspace.run("TRUNCATE ks.messages");
    String restore =
        Advice.command(journal("repair", "--accept-loss").err(), "restore --at " + (hole - 1))
            .replace("NEW-DIRECTORY", folder + "/new")
            .replace("ADDRESS", "127.0.0.1 --listen-addr 127.0.0.1:" + FreePorts.next());
    offline(restore.split(" ")).orThrow();

    try (LocalDaemon restored = new LocalDaemon(folder.resolve("new"))) {
      assertThat(restored.get("/configs").findValuesAsText("Name")).containsExactly("kept");
    }
  }

  /** Leaves the manager as it is when its copy of the rows has aged. */
  private void forgetRows(long seen) throws IOException {
    long term = keyspace.run("SELECT open_term FROM ks.skep_terms").getFirst().getLong(0);
    Path tail = folder.resolve("data/swarm/journal/cassandra-tail");
    Directories.delete(tail);
    Files.writeString(Files.createDirectory(tail).resolve("seen"), seen + " " + term);
  }

  private LocalDaemon daemon() throws IOException {
    return new LocalDaemon(folder.resolve("data"), keyspace.lines());
  }

  private static Ran config(LocalDaemon daemon, String name) {
    return daemon.skep(
        "api", "POST", "/configs/create", "-d", "{\"Name\":\"" + name + "\",\"Data\":\"eA==\"}");
  }

  private static String awaitRefusal(LocalDaemon daemon) {
    await().until(() -> daemon.skep("health").out().contains("has lost"));
    Ran refused = config(daemon, "refused");
    assertThat(refused.exit()).isOne();
    return refused.out() + refused.err();
  }

  private static void awaitWrites(LocalDaemon daemon) {
    await().until(() -> config(daemon, "probe-" + UUID.randomUUID()).exit() == 0);
  }

  private Ran journal(String... arguments) {
    return offline(
        Stream.concat(Stream.of("journal"), Stream.of(arguments)).toArray(String[]::new));
  }

  private Ran offline(String... arguments) {
    Stream<String> usual =
        Stream.of("--data-dir", folder + "/data", "--config", folder + "/data.conf");
    return LocalDaemon.run(
        DaemonMain.commandLine(),
        Stream.concat(Stream.of(arguments), usual).toArray(String[]::new));
  }
}
