package io.skep.backup;

import static io.skep.backup.SwarmRestoreTest.answers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigRenderOptions;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.TilePath;
import io.skep.backup.JournalCopy.Copied;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.swarm.SwarmMember;
import io.skep.journal.cassandra.CassandraServer;
import io.skep.journal.cassandra.CassandraSettings;
import io.skep.model.NodeId;
import io.skep.node.JournalKind;
import io.skep.node.StartupException;
import io.skep.testbed.TestSettings;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NoSuchElementException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A swarm moves to Cassandra and back, and answers as before. */
@Tag("cassandra")
@Tag("exhaustive")
final class JournalMoveTest {
  private final Settings raft = TestSettings.of();

  @TempDir Path folder;

  private Path data;
  private Settings cassandra;

  @BeforeEach
  void configure() throws IOException {
    data = folder.resolve("data");
    String own =
        CassandraSettings.own(CassandraServer.shared(), CassandraSettings.keyspace())
            .root()
            .render(ConfigRenderOptions.concise());
    cassandra = TestSettings.of(own.substring(1, own.length() - 1)); // without its braces
  }

  @Test
  void answersStayTheSameInCassandraAndBack() throws IOException {
    List<JsonNode> first;
    long moment;
    try (SwarmMember manager = SwarmMember.founder(data)) {
      manager.post("/secrets/create", "{\"Name\":\"s\",\"Data\":\"eA==\"}");
      SwarmRestoreTest.create(manager, "web");
      moment = manager.manager().system().view().current().index();
      first = answers(manager, moment);
      assertThatThrownBy(() -> move(JournalKind.RAFT, JournalKind.CASSANDRA))
          .isInstanceOf(StartupException.class)
          .hasMessageContaining("in use by another daemon");
    }
    assertThatThrownBy(() -> move(JournalKind.CASSANDRA, JournalKind.RAFT))
        .hasMessage("--from: the journal of this swarm is raft");
    Copied copied = move(JournalKind.RAFT, JournalKind.CASSANDRA);
    assertThat(copied.lastIndex()).isGreaterThanOrEqualTo(moment);
    assertThatThrownBy(() -> SwarmMember.back(data, raft))
        .hasMessageContaining("the journal of this swarm is cassandra");

    try (SwarmMember manager = SwarmMember.back(data, cassandra)) {
      assertThat(answers(manager, moment)).isEqualTo(first);
      assertThat(root(manager, copied.lastIndex())).isEqualTo(copied.root());
      SwarmRestoreTest.create(manager, "api");
      moment = manager.manager().system().view().current().index();
      first = answers(manager, moment);
    }
    move(JournalKind.CASSANDRA, JournalKind.RAFT);

    try (SwarmMember manager = SwarmMember.back(data, raft)) {
      assertThat(answers(manager, moment)).isEqualTo(first);
      SwarmRestoreTest.create(manager, "db");
      assertThat(manager.get("/services")).hasSize(3);
      assertThat(manager.manager().merkleTree().error()).isEmpty();
    }
  }

  /** Returns the root over the first events, of which there are less than a tile. */
  private static Hash root(SwarmMember manager, long events) {
    return Hash.root(
        Hash.split(
            manager.manager().merkleTree().tile(0, new TilePath(0, (int) events)).orElseThrow()));
  }

  /** What the documentation says about a swarm with several managers. */
  @Test
  void othersAreDemotedForTheMoveAndPromotedAgain() throws IOException {
    Path second = folder.resolve("second");
    NodeId moving;
    SwarmMember manager = SwarmMember.founder(data);
    try (SwarmMember other = manager.joinedBy(second, "Manager")) {
      other.catchUp();
      moving = other.state().nodeId();
      manager.close();
      assertThatThrownBy(() -> move(JournalKind.RAFT, JournalKind.CASSANDRA))
          .isInstanceOf(StartupException.class)
          .hasMessageContaining("the swarm has 2 managers (expected: 1;");
      manager = SwarmMember.started(data, raft);
      manager.catchUp();
      give(manager, moving, "worker");
      await("the demotion").until(() -> !other.state().isManager());
    }
    manager.close();
    move(JournalKind.RAFT, JournalKind.CASSANDRA);

    try (SwarmMember moved = SwarmMember.back(data, cassandra);
        SwarmMember other = SwarmMember.started(second, cassandra)) {
      give(moved, moving, "manager");
      await("the promotion").until(() -> other.state().isManager() && other.state().member());
      other.catchUp();
      assertThat(other.get("/nodes")).hasSize(2);
    }
  }

  /** While a node changes its role, it has no state for a moment. */
  private static Wait await(String what) {
    return Wait.await(what).ignoreException(NoSuchElementException.class);
  }

  private static void give(SwarmMember manager, NodeId node, String role) {
    JsonNode before = manager.get("/nodes/" + node.value());
    ObjectNode spec = (ObjectNode) before.get("Spec");
    spec.put("Role", role);
    manager.post(
        "/nodes/" + node.value() + "/update?version=" + before.at("/Version/Index").asLong(),
        spec.toString());
  }

  private Copied move(JournalKind from, JournalKind to) throws IOException {
    return JournalMove.move(data, from, to, cassandra.all(), () -> "", (step, at, all) -> {});
  }
}
