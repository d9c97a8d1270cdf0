package io.skep.testbed;

import io.skep.audit.history.EventHistory;
import io.skep.journal.raft.LongLog;
import io.skep.journal.raft.RaftJournal;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.node.JournalLocation;
import io.skep.node.NodeKeys;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.testdata.ServiceLife;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.Consumer;

/** The Raft journal of a swarm's only manager while it is stopped, to give services a long past. */
public final class StoppedManager implements AutoCloseable {
  private final RaftJournal journal;
  private final SwarmView view;

  /** Opens the journal in the data directory of the node with this id. */
  public StoppedManager(Path data, String node) throws IOException {
    Path swarm = data.resolve("swarm");
    journal =
        LongLog.open(JournalLocation.journalDir(swarm), node, NodeKeys.open(swarm).journalKey());
    view =
        new EventHistory(journal.log()).viewBefore(new LiveView(), journal.log().lastIndex() + 1);
  }

  /** Appends events to a service, once. */
  public void extend(String name, Consumer<ServiceLife> story) {
    ServiceId id = view.serviceNamed(name).orElseThrow();
    var state = view.service(id).orElseThrow().value();
    LongLog.append(
        journal,
        EntityKind.SERVICE.persistenceId(id.value()),
        log -> story.accept(new ServiceLife(id.value(), state, InstantSource.system(), log)));
  }

  @Override
  public void close() {
    journal.close();
  }
}
