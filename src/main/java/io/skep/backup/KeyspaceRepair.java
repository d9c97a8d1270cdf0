package io.skep.backup;

import com.typesafe.config.Config;
import io.skep.entity.cluster.Branch;
import io.skep.entity.cluster.ClusterCommand.StartBranch;
import io.skep.entity.cluster.ClusterDecider;
import io.skep.external.files.Directories;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.cassandra.CassandraKeyspace;
import io.skep.journal.cassandra.JournalRepair;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.node.DataDirectory;
import io.skep.node.JournalLocation;
import io.skep.node.StartupException;
import io.skep.transport.ControlClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Finds and repairs lost events in the Cassandra keyspace that holds a swarm's event log. */
public final class KeyspaceRepair implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  private final IdSource ids = new IdSource(new SecureRandom());
  private final Path dataDir;
  private final StoredSwarm swarm;
  private final Config config;
  private final JournalRepair keyspace;

  /**
   * Connects to the keyspace; the daemon may be running. {@code unlockKey} prompts for the key if
   * the swarm is locked. Throws {@link StartupException} unless the swarm's events are in the
   * keyspace that the configuration names.
   */
  public KeyspaceRepair(Path dataDir, Config config, Supplier<String> unlockKey) {
    this.dataDir = dataDir;
    this.swarm = StoredSwarm.open(dataDir, unlockKey);
    this.config = config;
    this.keyspace = open(swarm, config);
  }

  static JournalRepair open(StoredSwarm swarm, Config config) {
    if (!JournalLocation.isCassandra(swarm.journalLocation())) {
      throw new StartupException(
          "the journal of this swarm is "
              + swarm.journalLocation()
              + " (expected: cassandra; the built-in journal is checked at each start)");
    }
    JournalLocation.requireSame(swarm.journalLocation(), JournalLocation.withCassandra(config));
    return CassandraKeyspace.repair(
        config, swarm.cipher(), JournalLocation.journalDir(swarm.swarmDir()));
  }

  public JournalRepair.Findings check() throws IOException {
    return keyspace.check();
  }

  /** Restores missing events from this manager's copy and other tables; returns their count. */
  public long restoreMissing() throws IOException {
    return keyspace.refill(null);
  }

  /** Like {@link #restoreMissing()}, but also reads a backup, which must be of this swarm. */
  public long restoreMissing(Path file, String backupKeys) throws IOException {
    Backup backup = new Backup(file, backupKeys);
    // Only a backup of this swarm can decrypt (open) what its key has encrypted (sealed).
    byte[] probe = swarm.cipher().seal(new byte[1], file.toString());
    try {
      backup.cipher().open(probe, file.toString());
    } catch (EventUnreadableException e) {
      throw new StartupException(
          file
              + " is a backup of another swarm, or from before this one was restored (expected: one of this swarm)",
          e);
    }
    Path workDir = Files.createTempDirectory(swarm.swarmDir(), "journal.repair");
    try (EventSource events = backup.events(config, workDir.resolve("backup"))) {
      return keyspace.refill(events);
    } finally {
      Directories.delete(workDir);
    }
  }

  /**
   * Accepts the loss of the newest events, so that the swarm can continue without them. Returns the
   * paths to which this manager's copy of those events and its Merkle tree were moved. Throws
   * {@link StartupException} if the daemon runs, or another manager, which may have the events.
   */
  public List<Path> acceptLoss(JournalRepair.Findings findings, Instant now, Principal user)
      throws IOException {
    try (DataDirectory _ = DataDirectory.lock(dataDir)) {
      if (!findings.replaced()) { // replaced: a later leader has reused the lost indexes
        requireOthersStopped();
      }
      List<Path> movedAside = new ArrayList<>();
      keyspace
          .acceptLoss(
              swarm.state().nodeId().value(),
              now,
              (log, lost, lastSharedIndex) -> {
                String description =
                    "skep journal repair --accept-loss: " + String.join("; ", lost);
                return branchEvents(
                    log,
                    lastSharedIndex,
                    new Meta(now, user, Cause.command(ids.next(), description)));
              })
          .ifPresent(movedAside::add);
      Path tree = swarm.swarmDir().resolve("tree");
      if (Files.exists(tree)) {
        movedAside.add(Files.move(tree, tree.resolveSibling("tree.lost-" + now.toEpochMilli())));
      }
      return movedAside;
    }
  }

  private void requireOthersStopped() {
    List<String> running =
        swarm.state().managers().stream().filter(KeyspaceRepair::isListening).toList();
    if (!running.isEmpty()) {
      throw new StartupException(
          "the loss was not accepted: the managers at "
              + String.join(", ", running)
              + " are running, and may still have the events (expected: 'skep journal repair' on"
              + " each of them first; then all managers stopped)");
    }
  }

  private static boolean isListening(String manager) {
    InetSocketAddress address = ControlClient.address(manager);
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(address.getHostString(), address.getPort()),
          CONNECT_TIMEOUT_MILLIS);
      return true;
    } catch (IOException stopped) {
      return false;
    }
  }

  /**
   * Returns the events that record that the log diverges (a new "branch") after {@code
   * lastSharedIndex}. Later events get new IDs, because they reuse the indexes of the lost ones.
   */
  private List<CopiedEvent> branchEvents(EventSource log, long lastSharedIndex, Meta meta) {
    PastSwarm past = PastSwarm.at(log.lastIndex(), log, swarm.cipher());
    OfflineCommands commands =
        new OfflineCommands(
            // the swarm's correction for clock jumps
            past.lastEvent(), past.sequenceNumbers(), swarm.cipher(), past.withClockOffset(meta));
    commands.execute(
        EntityKind.SWARM.persistenceId("swarm"),
        new ClusterDecider(),
        past.cluster(),
        // false: the old branch does not run on as a separate swarm
        new StartBranch(new Branch(ids.next(), lastSharedIndex, false)));
    return commands.events();
  }

  @Override
  public void close() {
    keyspace.close();
  }
}
