package io.skep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.model.ClusterId;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DataDirectoryTest {
  static final SwarmState STATE =
      new SwarmState(
          new ClusterId("c1"),
          new NodeId("n1"),
          NodeRole.MANAGER,
          true,
          "127.0.0.1",
          "0.0.0.0:2377",
          2377,
          2378,
          7946,
          List.of(),
          null);

  @TempDir private Path folder;

  @Test
  void aSecondDaemonIsRefusedAndToldOfTheFirst() throws IOException {
    try (DataDirectory first = DataDirectory.lock(folder)) {
      assertThat(first.swarmDir()).isEqualTo(folder.resolve("swarm"));
      assertThatThrownBy(() -> DataDirectory.lock(folder))
          .isInstanceOf(StartupException.class)
          .hasMessageContaining("in use by another daemon (pid " + ProcessHandle.current().pid());
    }
    DataDirectory.lock(folder).close();
  }

  @Test
  void anUnfinishedSwarmIsDropped() throws IOException {
    try (DataDirectory data = DataDirectory.lock(folder)) {
      Files.createDirectories(data.swarmDir().resolve("journal"));
      Files.writeString(data.swarmDir().resolve("journal/log"), "half");
      data.dropUnfinishedSwarm();
      assertThat(data.swarmDir()).doesNotExist();
      data.dropUnfinishedSwarm();
    }
  }

  @Test
  void aSwarmThatWasLeftIsKeptAside() throws IOException {
    try (DataDirectory data = DataDirectory.lock(folder)) {
      Files.createDirectories(data.swarmDir());
      Files.writeString(data.swarmDir().resolve("log"), "history");
      data.archiveLeftSwarm("c1", Instant.ofEpochMilli(7));
      assertThat(data.swarmDir()).doesNotExist();
      assertThat(folder.resolve("left/c1-7/log")).hasContent("history");
    }
  }

  @Test
  void theStateReadsBackAsWritten() throws IOException {
    STATE.write(folder);
    assertThat(SwarmState.read(folder)).contains(STATE);
    assertThat(SwarmState.readLeaving(folder)).isEmpty();
  }

  @Test
  void aLeavingThatBeganIsSeen() throws IOException {
    STATE.write(folder);
    STATE.markLeaving(folder);
    assertThat(SwarmState.read(folder)).isEmpty();
    assertThat(SwarmState.readLeaving(folder)).contains(STATE);
  }

  @Test
  void aDamagedStateIsRefusedByName() throws IOException {
    Files.writeString(folder.resolve("state.json"), "{half");
    assertThatThrownBy(() -> SwarmState.read(folder))
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("state.json");
  }

  /** Without its state, a swarm was taken for an interrupted attempt, and deleted. */
  @Test
  void aSwarmThatHasRunIsNotDeletedForLackOfItsState(@TempDir Path root) throws IOException {
    try (DataDirectory data = DataDirectory.lock(root)) {
      Files.writeString(
          Files.createDirectories(data.swarmDir().resolve("agent")).resolve("term"), "1");
      Path journal = Files.createDirectories(JournalLocation.journalDir(data.swarmDir()));

      assertThatThrownBy(data::dropUnfinishedSwarm)
          .hasMessageContainingAll(
              "state.json is damaged (it is missing)", "This node is a manager");
      assertThat(journal).exists();
    }
  }
}
