package io.skep.journal.cassandra;

import io.skep.journal.raft.RaftJournalExtension;
import java.time.InstantSource;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.jspecify.annotations.Nullable;

/**
 * Provides the journal of an actor system to the journal plugin, the snapshot store and the rest of
 * the program. It uses the leader election and the encryption key of the system's {@link
 * RaftJournalExtension}, and is closed when the actor system has terminated.
 */
public final class CassandraJournalExtension implements Extension {
  private static final Id ID = new Id();

  private final ExtendedActorSystem system;
  private @Nullable CassandraJournal journal;
  private volatile String connectError = "no answer yet"; // why Cassandra is unreachable

  private CassandraJournalExtension(ExtendedActorSystem system) {
    this.system = system;
  }

  public static CassandraJournalExtension get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** The journal. The first call opens it with the system's configuration. */
  public synchronized CassandraJournal journal() {
    var opened = journal;
    if (opened == null) {
      var raft = RaftJournalExtension.get(system).journal();
      var node = system.settings().config().getString("skep.raft-journal.node");
      opened = CassandraJournal.open(system, raft, node, raft.cipher(), InstantSource.system());
      system.registerOnTermination(opened::close);
      journal = opened;
    }
    return opened;
  }

  void setConnectError(String reason) {
    connectError = reason;
  }

  String connectError() {
    return connectError;
  }

  private static final class Id extends AbstractExtensionId<CassandraJournalExtension>
      implements ExtensionIdProvider {
    @Override
    public CassandraJournalExtension createExtension(ExtendedActorSystem system) {
      return new CassandraJournalExtension(system);
    }

    @Override
    public Id lookup() {
      return ID;
    }
  }
}
