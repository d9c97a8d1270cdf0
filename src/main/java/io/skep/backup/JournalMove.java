package io.skep.backup;

import com.typesafe.config.Config;
import io.skep.backup.JournalCopy.Copied;
import io.skep.external.files.Directories;
import io.skep.journal.PayloadCipher;
import io.skep.journal.SwarmJournal;
import io.skep.journal.cassandra.CassandraKeyspace;
import io.skep.journal.cassandra.JournalRepair;
import io.skep.journal.copy.CopyFailedException;
import io.skep.journal.copy.EventSource;
import io.skep.journal.copy.EventTarget;
import io.skep.journal.raft.RaftEventTarget;
import io.skep.node.DataDirectory;
import io.skep.node.JournalKind;
import io.skep.node.JournalLocation;
import io.skep.node.StartupException;
import io.skep.raft.GroupConfig;
import io.skep.raft.group.GroupStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * Migrates a stopped swarm with one manager between the built-in Raft journal and Cassandra.
 *
 * <p>The swarm keeps its old journal until all events are copied and compared. After an
 * interruption at any point it can start with one of the two journals, and the copy can be
 * repeated.
 */
public final class JournalMove {
  private final StoredSwarm swarm;
  private final Config cassandra;
  private final JournalCopy.Progress progress;

  private JournalMove(StoredSwarm swarm, Config cassandra, JournalCopy.Progress progress) {
    this.swarm = swarm;
    this.cassandra = cassandra;
    this.progress = progress;
  }

  /**
   * Copies all events and switches the swarm to the new journal. {@code config} is the complete
   * configuration, and {@code unlockKey} prompts for the key if the swarm is locked.
   *
   * @throws StartupException if the daemon is running, the swarm has other managers, or it does not
   *     use the journal {@code from}
   * @throws CopyFailedException if the target is not empty or an event differs
   */
  public static Copied move(
      Path dataDir,
      JournalKind from,
      JournalKind to,
      Config config,
      Supplier<String> unlockKey,
      JournalCopy.Progress progress)
      throws IOException {
    if (from == to) {
      throw new StartupException("--to: the same journal as --from (expected: the other one)");
    }
    StoredSwarm swarm = StoredSwarm.open(dataDir, unlockKey);
    try (DataDirectory locked = DataDirectory.lock(dataDir)) {
      JournalMove move = new JournalMove(swarm, JournalLocation.withCassandra(config), progress);
      move.requireCurrentJournal(from);
      move.requireOnlyManager();
      Directories.delete(JournalLocation.workDir(locked.swarmDir()));
      Copied copied = to == JournalKind.CASSANDRA ? move.toCassandra() : move.toRaft();
      Directories.delete(JournalLocation.workDir(locked.swarmDir()));
      return copied;
    }
  }

  private void requireCurrentJournal(JournalKind from) {
    boolean isInCassandra = JournalLocation.isCassandra(swarm.journalLocation());
    if (isInCassandra != (from == JournalKind.CASSANDRA)) {
      throw new StartupException("--from: the journal of this swarm is " + swarm.journalLocation());
    }
  }

  /** Requires a single manager, because others would keep the old journal and split the swarm. */
  private void requireOnlyManager() throws IOException {
    int managers =
        GroupStorage.memberCount(raftGroupDir(JournalLocation.journalDir(swarm.swarmDir())));
    if (managers > 1) {
      throw new StartupException(
          "the swarm has "
              + managers
              + " managers (expected: 1; demote the others with 'docker node demote' before you"
              + " stop this one, and promote them again afterwards)");
    }
  }

  private Path raftGroupDir(Path journal) {
    return GroupConfig.standalone(journal.resolve("raft"), swarm.state().nodeId().value())
        .groupDir();
  }

  private Copied toCassandra() throws IOException {
    Path journal = JournalLocation.journalDir(swarm.swarmDir());
    Copied copied;
    try (EventSource source = swarm.events(cassandra, tempPath("source"));
        EventTarget target = CassandraKeyspace.target(cassandra, swarm.cipher())) {
      copied = copy(source, target);
    }
    // This step switches the swarm to Cassandra. An interruption after it is harmless: with
    // Cassandra, Raft only elects the leader, and the old Raft journal can serve for that.
    JournalLocation.record(swarm.swarmDir(), JournalLocation.configured(cassandra));
    Directories.delete(journal.resolve(SwarmJournal.RESERVE_DIRECTORY)); // disk space set aside
    Directories.move(journal, journal.resolveSibling("journal.until-" + copied.lastIndex()));
    return copied;
  }

  /** Throws if Cassandra has lost events, because a copy would make the loss permanent. */
  private void requireNoLostEvents() throws IOException {
    try (JournalRepair keyspace = KeyspaceRepair.open(swarm, cassandra)) {
      List<String> missing = keyspace.check().missing();
      if (!missing.isEmpty()) {
        throw new CopyFailedException(
            "Cassandra has lost "
                + missing.getFirst()
                + " (expected: all events; see 'skep journal check')");
      }
    }
  }

  private Copied toRaft() throws IOException {
    requireNoLostEvents();
    Path journal = JournalLocation.journalDir(swarm.swarmDir());
    Path newJournal = tempPath("target");
    Copied copied;
    try (EventSource source = swarm.events(cassandra, tempPath("source"));
        EventTarget target =
            RaftEventTarget.create(
                newJournal, swarm.state().nodeId().value(), swarm.state().raftAddress())) {
      copied = copy(source, target);
    }
    // The swarm uses Cassandra until the last step below. An interruption before it is harmless:
    // Raft then only elects the leader, for which the new Raft journal, or an empty one, can serve.
    if (Files.exists(journal)) {
      Directories.move(journal, tempPath("elections"));
    }
    Directories.move(newJournal, journal);
    JournalLocation.record(swarm.swarmDir(), JournalLocation.RAFT);
    return copied;
  }

  private Copied copy(EventSource source, EventTarget target) throws IOException {
    PayloadCipher cipher = swarm.cipher();
    Copied copied =
        new JournalCopy(source.lastIndex(), cipher, cipher, progress).run(source, target);
    target.complete();
    return copied;
  }

  private Path tempPath(String name) throws IOException {
    return Files.createDirectories(JournalLocation.workDir(swarm.swarmDir())).resolve(name);
  }
}
