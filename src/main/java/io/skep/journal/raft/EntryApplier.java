package io.skep.journal.raft;

import io.skep.journal.TermOpened;
import io.skep.journal.raft.OperationResult.Done;
import io.skep.journal.raft.OperationResult.Fenced;
import io.skep.journal.raft.OperationResult.OutOfSequence;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Applies Raft log entries to the event store, deterministically, so that all managers get the same
 * result.
 *
 * <p>A leader opens its term by logging a {@link TermOpened} event. Writes of any other term are
 * then rejected ("fenced"). Only one thread may apply entries; {@link #head} is thread-safe.
 */
final class EntryApplier {
  private static final int MAX_CACHED_HEADS = 50_000;

  private final EventStore store;
  private final ConcurrentHashMap<String, EntityHead> heads = new ConcurrentHashMap<>();
  private volatile StoreState state;

  EntryApplier(EventStore store) {
    this.store = store;
    this.state = store.state();
  }

  StoreState state() {
    return state;
  }

  /** Returns an entity's latest sequence numbers, as of the last applied entry. */
  EntityHead head(String persistenceId) {
    var cached = heads.get(persistenceId);
    return cached != null ? cached : store.head(persistenceId);
  }

  /** Returns the event that opened the latest term; empty if the store does not have it. */
  Optional<TermOpened> lastOpenedTerm() {
    String id = TermOpened.PERSISTENCE_ID;
    return store
        .event(store.indexOf(id, head(id).highestSequenceNr()))
        .map(row -> TermOpened.read(row.body().payload().encrypted()));
  }

  void reload() {
    heads.clear();
    state = store.state();
  }

  void install(Path checkpoint) throws IOException {
    store.replaceBy(checkpoint);
    reload();
  }

  /**
   * Returns the result of a write that will not be retried; empty if it was not committed. Must be
   * called after all entries that may contain the operation have been applied.
   */
  Optional<OperationResult> committedResult(byte[] operation) {
    return LogEntry.decodeOperation(operation) instanceof Operation.WriteEvents write
        ? indexOfEarlierAttempt(write, head(write.persistenceId())).map(Done::new)
        : Optional.empty();
  }

  /** The index of the write's first event, if an earlier attempt by the same writer stored it. */
  private Optional<Long> indexOfEarlierAttempt(Operation.WriteEvents write, EntityHead entityHead) {
    if (write.lastSequenceNr() > entityHead.highestSequenceNr()) {
      return Optional.empty();
    }
    long first = store.indexOf(write.persistenceId(), write.firstSequenceNr());
    return store.event(first).filter(row -> row.writer().equals(write.writer())).map(row -> first);
  }

  /** Advances the applied index past a Raft-internal entry, which carries no operations. */
  void skip(long term, long index) {
    if (index > state.appliedIndex()) {
      state = state.withApplied(term, index);
    }
  }

  /** Applies an entry atomically: after a {@link StoreFailedException}, nothing has changed. */
  ApplyResult apply(long term, long index, LogEntry entry) {
    try (var batch = store.newBatch()) {
      var application = new EntryApplication(batch, entry);
      for (var operation : entry.operations()) {
        application.outcomes.add(application.apply(operation));
      }
      var after = application.state.withApplied(term, index);
      batch.commit(after);
      if (heads.size() > MAX_CACHED_HEADS) {
        heads.clear();
      }
      heads.putAll(batch.heads());
      state = after;
      return new ApplyResult(application.outcomes, application.events, application.freedBytes);
    }
  }

  /** One result per operation, the added events, and the size of replaced or deleted rows. */
  record ApplyResult(
      List<OperationResult> outcomes, List<EventStore.IndexedRow> events, long freedBytes) {}

  /** Applies a single entry. Each operation sees the changes of the ones before it. */
  private final class EntryApplication {
    private final StoreBatch batch;
    private final LogEntry entry;
    private final List<OperationResult> outcomes = new ArrayList<>();
    private final List<EventStore.IndexedRow> events = new ArrayList<>();
    private StoreState state = EntryApplier.this.state;
    private long freedBytes;

    EntryApplication(StoreBatch batch, LogEntry entry) {
      this.batch = batch;
      this.entry = entry;
    }

    OperationResult apply(Operation operation) {
      if (operation instanceof Operation.OpenTerm open) {
        return openTerm(open);
      }
      if (operation instanceof Operation.WriteEvents write) {
        var earlier = indexOfEarlierAttempt(write, headOf(write.persistenceId()));
        if (earlier.isPresent()) {
          return new Done(earlier.get());
        }
      }
      if (entry.term() != state.openTerm()) {
        return new Fenced(state.openTerm());
      }
      return switch (operation) {
        case Operation.WriteEvents write -> write(write);
        case Operation.SkipSequenceNrs skip -> skip(skip); // those of rejected events
        case Operation.DeleteEvents delete -> delete(delete);
        case Operation.EmptyEvents empty -> empty(empty);
        case Operation.RemoveEvents remove -> remove(remove);
        case Operation.SaveSnapshot save -> save(save);
        case Operation.DeleteSnapshots delete -> delete(delete);
        case Operation.OpenTerm open -> openTerm(open);
      };
    }

    private OperationResult openTerm(Operation.OpenTerm open) {
      // The result is 1 if the same process opened the previous term too, otherwise 0.
      boolean sameProcess = entry.processId().equals(state.leaderProcessId());
      if (open.term() == state.openTerm() && sameProcess) {
        return new Done(1);
      }
      if (open.term() <= state.openTerm()) {
        return new Fenced(state.openTerm());
      }
      var entityHead = headOf(TermOpened.PERSISTENCE_ID);
      long index = state.lastEventIndex() + 1;
      var opened = new TermOpened(open.term(), open.node());
      add(
          index,
          EventRow.termOpened(
              opened, entityHead.highestSequenceNr() + 1, entry.processId(), open.writtenAt()));
      batch.putHead(
          TermOpened.PERSISTENCE_ID,
          entityHead.withHighestSequenceNr(entityHead.highestSequenceNr() + 1));
      state = state.withLastEvent(index).withOpenTerm(open.term(), entry.processId());
      return new Done(sameProcess ? 1 : 0);
    }

    private OperationResult write(Operation.WriteEvents write) {
      var entityHead = headOf(write.persistenceId());
      if (write.firstSequenceNr() != entityHead.highestSequenceNr() + 1) {
        return new OutOfSequence(entityHead.highestSequenceNr());
      }
      long first = state.lastEventIndex() + 1;
      long index = first;
      long number = write.firstSequenceNr();
      for (var body : write.events()) {
        add(
            index++,
            new EventRow(entry.term(), write.persistenceId(), number++, write.writer(), body));
      }
      batch.putHead(write.persistenceId(), entityHead.withHighestSequenceNr(number - 1));
      state = state.withLastEvent(index - 1);
      return new Done(first); // the index of the first event
    }

    private OperationResult skip(Operation.SkipSequenceNrs skip) {
      var entityHead = headOf(skip.persistenceId());
      if (skip.lastSequenceNr() <= entityHead.highestSequenceNr()) {
        return new Done(0);
      }
      if (skip.firstSequenceNr() != entityHead.highestSequenceNr() + 1) {
        return new OutOfSequence(entityHead.highestSequenceNr());
      }
      batch.putHead(skip.persistenceId(), entityHead.withHighestSequenceNr(skip.lastSequenceNr()));
      return new Done(0);
    }

    private OperationResult delete(Operation.DeleteEvents delete) {
      var entityHead = headOf(delete.persistenceId());
      long to = Math.min(delete.toSequenceNr(), entityHead.highestSequenceNr());
      if (to > entityHead.deletedTo()) {
        batch.hideEvents(delete.persistenceId(), entityHead.deletedTo() + 1, to);
        batch.putHead(delete.persistenceId(), entityHead.withDeletedTo(to));
      }
      return new Done(0);
    }

    // Replaces the payloads of events with their digests, and hides the events from recovery.
    private OperationResult empty(Operation.EmptyEvents empty) {
      for (var event : empty.events()) {
        var row = store.event(event.index());
        if (row.isPresent() && row.get().persistenceId().equals(empty.persistenceId())) {
          batch.replaceEvent(event.index(), row.get().withDigestOnly(event.sha256()).toBytes());
          freedBytes += row.get().toBytes().length;
        }
      }
      if (headOf(empty.persistenceId()).newestSnapshot() > 0) {
        delete(
            new Operation.DeleteSnapshots(
                empty.persistenceId(), 0, empty.toSequenceNr(), 0, Long.MAX_VALUE));
      }
      return delete(new Operation.DeleteEvents(empty.persistenceId(), empty.toSequenceNr()));
    }

    // Moves the log's start (its archive boundary) forward, and deletes archived events.
    private OperationResult remove(Operation.RemoveEvents remove) {
      long start = remove.start().index();
      if (start > state.archiveBoundary().index() && start < state.lastEventIndex()) {
        state = state.withArchiveBoundary(remove.start());
      }
      for (long index : remove.indexes()) {
        if (index <= state.archiveBoundary().index()) {
          store.event(index).ifPresent(row -> remove(index, row));
        }
      }
      return new Done(0);
    }

    private void remove(long index, EventRow row) {
      var entityHead = headOf(row.persistenceId());
      boolean isLast = row.sequenceNr() >= entityHead.highestSequenceNr();
      freedBytes += batch.removeEvent(index, row);
      batch.putHead(
          row.persistenceId(), isLast ? EntityHead.NONE : entityHead.withArchivedEvents());
    }

    private OperationResult save(Operation.SaveSnapshot save) {
      var entityHead = headOf(save.persistenceId());
      batch.putSnapshot(
          save.persistenceId(),
          new SnapshotRow(save.sequenceNr(), save.writtenAt(), save.payload()));
      batch.putHead(save.persistenceId(), entityHead.withSnapshot(save.sequenceNr()));
      return new Done(0);
    }

    private OperationResult delete(Operation.DeleteSnapshots delete) {
      var rows =
          store.snapshots(delete.persistenceId(), delete.minSequenceNr(), delete.maxSequenceNr());
      for (var row : rows) {
        if (row.writtenAt() >= delete.minWrittenAt() && row.writtenAt() <= delete.maxWrittenAt()) {
          batch.deleteSnapshot(delete.persistenceId(), row.sequenceNr());
        }
      }
      return new Done(0);
    }

    private void add(long index, EventRow row) {
      batch.putEvent(index, row);
      events.add(new EventStore.IndexedRow(index, row));
    }

    private EntityHead headOf(String persistenceId) {
      var uncommitted = batch.heads().get(persistenceId);
      return uncommitted != null ? uncommitted : head(persistenceId);
    }
  }
}
