package io.skep.backup;

import com.typesafe.config.Config;
import io.skep.audit.output.OutputFiles;
import io.skep.ca.PkiException;
import io.skep.ca.UnlockKey;
import io.skep.journal.AesGcmCipher;
import io.skep.journal.PayloadCipher;
import io.skep.journal.cassandra.CassandraKeyspace;
import io.skep.journal.copy.EventSource;
import io.skep.journal.raft.RaftEventSource;
import io.skep.node.JournalLocation;
import io.skep.node.NodeKeys;
import io.skep.node.StartupException;
import io.skep.node.SwarmState;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Supplier;

/** The swarm state, keys and events in a manager's data directory, read without its daemon. */
public record StoredSwarm(Path swarmDir, SwarmState state, NodeKeys keys) implements RestoreSource {

  /**
   * Reads a manager's files, and asks for the unlock key if the swarm is locked. Throws {@link
   * StartupException} if the directory belongs to no manager, or the key is wrong.
   */
  static StoredSwarm open(Path dataDir, Supplier<String> unlockKey) {
    Path swarmDir = dataDir.resolve("swarm");
    SwarmState state =
        SwarmState.read(swarmDir)
            .filter(SwarmState::isManager)
            .orElseThrow(
                () ->
                    new StartupException(
                        "data directory " + dataDir + " is not that of a manager in a swarm"));
    return new StoredSwarm(swarmDir, state, keys(swarmDir, unlockKey));
  }

  private static NodeKeys keys(Path swarmDir, Supplier<String> unlockKey) {
    if (!NodeKeys.isLocked(swarmDir)) {
      return NodeKeys.open(swarmDir);
    }
    try {
      return NodeKeys.unlock(
          swarmDir,
          UnlockKey.parse(unlockKey.get().strip())
              .orElseThrow(() -> new PkiException("invalid key string")));
    } catch (PkiException wrong) {
      throw new StartupException(String.valueOf(wrong.getMessage()), wrong);
    }
  }

  /** Returns where the events are stored: the built-in Raft journal or a Cassandra keyspace. */
  String journalLocation() {
    try {
      return JournalLocation.recorded(swarmDir);
    } catch (IOException e) {
      throw new StartupException(swarmDir + ": " + e, e);
    }
  }

  @Override
  public PayloadCipher cipher() {
    return new AesGcmCipher(keys.journalKey().bytes());
  }

  @Override
  public EventSource events(Config config, Path workDir) throws IOException {
    if (!JournalLocation.isCassandra(journalLocation())) {
      return RaftEventSource.open(JournalLocation.journalDir(swarmDir), workDir);
    }
    JournalLocation.requireSame(journalLocation(), JournalLocation.withCassandra(config));
    return CassandraKeyspace.source(config, cipher());
  }

  @Override
  public NodeKeys createKeys(Path restoredDir, SecureRandom random) throws IOException {
    return keys.forRestored(restoredDir, random);
  }

  @Override
  public List<String> failedTaskOutput() throws IOException {
    return new OutputFiles(swarmDir, keys.secretCipher()).export();
  }

  /** Whether the keys for the encrypted values inside the events are available. */
  @Override
  public boolean hasOldKeys() {
    return true;
  }
}
