package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.backup.JournalCopy;
import io.skep.backup.JournalCopy.Copied;
import io.skep.backup.JournalCopy.Step;
import io.skep.journal.AesGcmCipher;
import io.skep.journal.EventLog;
import io.skep.journal.PayloadKey;
import io.skep.journal.copy.CopyFailedException;
import io.skep.journal.copy.EventSource;
import io.skep.journal.copy.EventTarget;
import io.skep.journal.raft.RaftEventSource;
import io.skep.journal.raft.RaftEventTarget;
import io.skep.journal.raft.RaftJournalConfig;
import io.skep.journal.raft.TestJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Events move from the Raft journal to Cassandra and back. */
@Tag("cassandra")
@Tag("exhaustive")
final class CassandraCopyTest {
  private static final PayloadKey KEY = PayloadKey.of(new byte[PayloadKey.BYTES]);
  private static final AesGcmCipher CIPHER = new AesGcmCipher(KEY.bytes());

  private final CassandraServer server = CassandraServer.shared();
  private final String keyspace = CassandraSettings.keyspace();

  @TempDir Path folder;

  @Test
  void eventsAreTheSameInCassandraAndBackAgain() throws IOException {
    List<String> first;
    try (var raft = raft("first")) {
      raft.writeAll("a", 1, 1_200);
    }
    try (var raft = raft("first")) {
      raft.writeText("b", 1, "in another term");
      first = texts(raft.log());
    }
    Copied there = toCassandra((step, at, all) -> {});
    assertThat(there.lastIndex()).isEqualTo(first.size());

    List<String> second;
    try (var manager = new TestManager(server, keyspace, "m1", CIPHER).elected(1)) {
      assertThat(texts(manager.log())).startsWith(first.toArray(String[]::new));
      assertThat(manager.payloadsOf("a")).hasSize(1_200).endsWith("a-1200");
      manager.write("a", 1_201, "a-1201", "a-1202");
      second = texts(manager.log());
    }
    assertThat(second).hasSize(first.size() + 3); // and the manager's term

    try (var source = CassandraKeyspace.source(settings(), CIPHER);
        var target = RaftEventTarget.create(folder.resolve("second"), "m1", "127.0.0.1:1")) {
      copy(source, target, (step, at, all) -> {});
    }
    try (var raft = raft("second")) {
      assertThat(texts(raft.log())).startsWith(second.toArray(String[]::new));
      raft.writeText("a", 1_203, "a-1203");
      assertThat(raft.log().readEntity("a")).hasSize(1_203);
    }
  }

  @Test
  void anInterruptedCopyIsNoJournalAndGoesOn() throws IOException {
    try (var raft = raft("first")) {
      raft.writeAll("a", 1, 3_500);
    }
    assertThatThrownBy(
            () ->
                toCassandra(
                    (step, at, all) -> {
                      if (at >= 2_000) {
                        throw new IllegalStateException("interrupted");
                      }
                    }))
        .hasMessage("interrupted");
    assertThatThrownBy(() -> CassandraKeyspace.source(settings(), CIPHER))
        .hasMessageContaining("has no events");
    long[] from = {Long.MAX_VALUE};
    toCassandra((step, at, all) -> from[0] = step == Step.COPIED ? Math.min(at, from[0]) : from[0]);
    assertThat(from[0]).isGreaterThan(1_000);
    try (var manager = new TestManager(server, keyspace, "m1", CIPHER).elected(1)) {
      assertThat(manager.payloadsOf("a")).hasSize(3_500);
    }
  }

  @Test
  void aKeyspaceWithEventsIsNoTarget() throws IOException {
    try (var raft = raft("first")) {
      raft.writeText("a", 1, "a-1");
    }
    toCassandra((step, at, all) -> {});
    assertThatThrownBy(() -> toCassandra((step, at, all) -> {}))
        .isInstanceOf(CopyFailedException.class)
        .hasMessageContaining("already has events of this swarm");
    assertThatThrownBy(() -> CassandraKeyspace.target(settings(), new PlainCipher(2)))
        .isInstanceOf(CopyFailedException.class)
        .hasMessageContaining("belongs to another swarm");
  }

  private Copied toCassandra(JournalCopy.Progress progress) throws IOException {
    try (var source = RaftEventSource.open(folder.resolve("first"), folder.resolve("work"));
        var target = CassandraKeyspace.target(settings(), CIPHER)) {
      return copy(source, target, progress);
    }
  }

  private static Copied copy(EventSource from, EventTarget to, JournalCopy.Progress progress)
      throws IOException {
    var copied = new JournalCopy(from.lastIndex(), CIPHER, CIPHER, progress).run(from, to);
    to.complete();
    return copied;
  }

  private Config settings() {
    return CassandraSettings.own(server, keyspace).withFallback(ConfigFactory.load());
  }

  private TestJournal raft(String name) throws IOException {
    return TestJournal.open(
        RaftJournalConfig.standalone(folder.resolve(name), "m1", RaftJournalConfig.Limits.DEFAULT)
            .withKey(KEY));
  }

  private static List<String> texts(EventLog log) {
    return log.read(0, 10_000).stream()
        .map(event -> event + " " + event.term() + " " + event.writtenAt() + " " + event.payload())
        .toList();
  }
}
