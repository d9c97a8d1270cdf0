package io.skep.journal.raft;

import io.skep.journal.EventLog;
import io.skep.journal.LogStart;
import io.skep.journal.PayloadCipher;
import io.skep.journal.PayloadCodec;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import io.skep.journal.copy.EventTarget;
import io.skep.raft.GroupConfig;
import io.skep.raft.group.GroupStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Creates a single-member Raft journal that begins with the events of another journal. They go into
 * a checkpoint (Raft snapshot), not into the Raft log, so later managers receive them like any
 * snapshot. An entity's "head" holds its latest sequence numbers; a leader "opens" its term with a
 * marker event.
 */
public final class RaftEventTarget implements EventTarget {
  private final Path journalDir;
  private final String node;
  private final String address;
  private final EventStore store;

  private RaftEventTarget(Path journalDir, String node, String address, EventStore store) {
    this.journalDir = journalDir;
    this.node = node;
    this.address = address;
    this.store = store;
  }

  /**
   * Creates an empty journal in a directory that does not exist yet. Its only member is {@code
   * node}, which other managers will reach at {@code address} (host and port).
   */
  public static RaftEventTarget create(Path journalDir, String node, String address)
      throws IOException {
    Files.createDirectories(journalDir);
    return new RaftEventTarget(
        journalDir, node, address, EventStore.open(journalDir.resolve("store")));
  }

  @Override
  public long lastCopiedIndex() {
    return 0;
  }

  @Override
  public void startAt(LogStart start) {
    try (var batch = store.newBatch()) {
      batch.commit(store.state().withArchiveBoundary(start)); // earlier events are in an archive
    }
  }

  @Override
  public void add(List<CopiedEvent> events) {
    try (var batch = store.newBatch()) {
      var state = store.state();
      for (var event : events) {
        batch.putEvent(event.index(), row(event));
        var previousHead = batch.heads().computeIfAbsent(event.persistenceId(), store::head);
        boolean skipsArchivedEvents =
            state.archiveBoundary().index() > 0
                && event.sequenceNr() > previousHead.highestSequenceNr() + 1;
        var entityHead =
            (skipsArchivedEvents ? previousHead.withArchivedEvents() : previousHead)
                .withHighestSequenceNr(event.sequenceNr());
        // Recovery skips emptied events (content erased by retention) if it skips all earlier ones.
        if (event.isEmptied() && event.sequenceNr() == entityHead.deletedTo() + 1) {
          batch.hideEvents(event.persistenceId(), event.sequenceNr(), event.sequenceNr());
          entityHead = entityHead.withDeletedTo(event.sequenceNr());
        }
        batch.putHead(event.persistenceId(), entityHead);
        state = state.withLastEvent(event.index());
        if (event.opensTerm()) {
          state = state.withOpenTerm(event.term(), StoreState.EMPTY.leaderProcessId());
        }
      }
      batch.commit(state);
    }
  }

  private static EventRow row(CopiedEvent event) {
    return new EventRow(
        event.term(),
        event.persistenceId(),
        event.sequenceNr(),
        event.writer(),
        new EventBody(
            event.writtenAt(),
            event.adapterManifest(),
            new PayloadBody(event.serializerId(), event.manifest(), event.sealed())));
  }

  @Override
  public EventSource asSource() {
    return RaftEventSource.of(store);
  }

  /** Returns a fixed view of the events added so far. */
  public EventLog log(PayloadCipher cipher, PayloadCodec codec) {
    return new StoreEventLog(store, new EntryApplier(store), new EventReader(cipher, codec));
  }

  /** Saves the store as the first checkpoint, and creates the files of the Raft group. */
  @Override
  public void complete() throws IOException {
    var state = store.state();
    try (var batch = store.newBatch()) {
      batch.commit(state.withApplied(state.openTerm(), state.lastEventIndex()));
    }
    var groupDir = GroupConfig.standalone(journalDir.resolve("raft"), node).groupDir();
    // "sm" is Ratis's directory for the state machine.
    var checkpoints = Files.createDirectories(groupDir.resolve("sm"));
    store.checkpoint(
        checkpoints.resolve("checkpoint." + state.openTerm() + "_" + state.lastEventIndex()));
    GroupStorage.create(groupDir, node, address, state.openTerm(), state.lastEventIndex());
  }

  @Override
  public void close() {
    store.close();
  }
}
