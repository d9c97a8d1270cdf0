package io.skep.daemon.manager;

import com.typesafe.config.Config;
import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import io.skep.journal.SwarmJournal;
import io.skep.journal.cassandra.CassandraJournalExtension;
import io.skep.journal.raft.RaftJournalConfig;
import io.skep.journal.raft.RaftJournalExtension;
import io.skep.journal.raft.StoreRepair;
import io.skep.membership.admission.NodeAuthorizer;
import io.skep.model.NodeId;
import io.skep.node.DamagedFiles;
import io.skep.node.JournalLocation;
import io.skep.node.NodeKeys;
import io.skep.node.StartupException;
import io.skep.node.SwarmState;
import io.skep.raft.GroupConfig;
import io.skep.raft.TransportSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;

/** Opens a manager's event journal, in Raft or in Cassandra as configured. */
public final class JournalOpener {
  private JournalOpener() {}

  /** Returns why a new manager may not join Raft yet: it must first read Cassandra's events. */
  public static Optional<String> joinBlocker(ManagerSystem system, Config config) {
    return JournalLocation.selectsCassandra(config) ? system.notLoadedReason() : Optional.empty();
  }

  /**
   * Opens the journal; {@code nodeAuthorizer} decides which nodes are managers. Throws {@link
   * StartupException} on failure, for a damaged file with its name and offset.
   */
  public static SwarmJournal open(
      ActorSystem<?> actors,
      SwarmState state,
      Path swarmDir,
      NodeKeys nodeKeys,
      Credentials credentials,
      NodeAuthorizer nodeAuthorizer,
      GroupConfig.Start start) {
    // Fails if the journal's location has changed.
    JournalLocation.recordOrCheck(swarmDir, actors.settings().config());
    RaftJournalConfig config =
        RaftJournalConfig.of(actors.settings().config().getConfig("skep.raft-journal"))
            .withListen(
                new GroupConfig.Listen(
                    new InetSocketAddress(state.bindHost(), state.raftPort()),
                    state.raftAddress(),
                    new TransportSecurity(
                        credentials.keyManager(),
                        credentials.trustManager(
                            peer -> peer.isManager() && nodeAuthorizer.isPeer(peer.node())),
                        new TransportSecurity.Peers() {
                          @Override
                          public String memberId(X509Certificate certificate) {
                            return Identity.of(certificate).orElseThrow().node().value();
                          }

                          @Override
                          public boolean isAuthorized(String member) {
                            return nodeAuthorizer.isPeer(new NodeId(member));
                          }
                        })),
                start)
            .withKey(nodeKeys.journalKey());
    try {
      SwarmJournal raft = RaftJournalExtension.get(actors).start(config);
      // Raft runs with Cassandra too, because it elects the leader.
      return JournalLocation.selectsCassandra(actors.settings().config())
          ? CassandraJournalExtension.get(actors).journal()
          : raft;
    } catch (IOException | RuntimeException e) {
      if (StoreRepair.isCorruption(e)) {
        throw DamagedFiles.error(
            swarmDir, JournalLocation.journalDir(swarmDir), rootCauseMessage(e));
      }
      throw new StartupException(
          "the journal in "
              + JournalLocation.journalDir(swarmDir)
              + " does not open: "
              + rootCauseMessage(e),
          e);
    }
  }

  private static String rootCauseMessage(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return Optional.ofNullable(root.getMessage()).orElse(root.toString());
  }
}
