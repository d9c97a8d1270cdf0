package io.skep.journal.raft;

import io.skep.journal.PekkoPayloadCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.jspecify.annotations.Nullable;

/**
 * A Pekko extension that holds the actor system's Raft journal, which the journal plugin, the
 * snapshot store and the rest of the program share.
 *
 * <p>The Skep daemon opens the journal with its own settings. Otherwise the plugin opens it with
 * those of {@code skep.raft-journal}. The journal is closed when the actor system has terminated.
 */
public final class RaftJournalExtension implements Extension {
  private static final Id ID = new Id();

  private final ExtendedActorSystem system;
  private @Nullable RaftJournal journal;

  private RaftJournalExtension(ExtendedActorSystem system) {
    this.system = system;
  }

  public static RaftJournalExtension get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** Opens a manager's journal, with reserved disk space. Throws if it is already open. */
  public synchronized RaftJournal start(RaftJournalConfig config) throws IOException {
    return open(config.withDiskReserve());
  }

  private RaftJournal open(RaftJournalConfig config) throws IOException {
    if (journal != null) {
      throw new IllegalStateException("the journal of " + system.name() + " is open already");
    }
    var opened = RaftJournal.open(config, new PekkoPayloadCodec(system));
    journal = opened;
    system.registerOnTermination(opened::close);
    return opened;
  }

  /** Returns the journal, opening it with the system's configuration if necessary. */
  public synchronized RaftJournal journal() {
    var open = journal;
    if (open != null) {
      return open;
    }
    try {
      return open(RaftJournalConfig.of(system.settings().config().getConfig("skep.raft-journal")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class Id extends AbstractExtensionId<RaftJournalExtension>
      implements ExtensionIdProvider {
    @Override
    public RaftJournalExtension createExtension(ExtendedActorSystem system) {
      return new RaftJournalExtension(system);
    }

    @Override
    public Id lookup() {
      return ID;
    }
  }
}
