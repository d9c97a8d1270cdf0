package io.skep.journal.raft;

import io.skep.journal.LogStart;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import io.skep.raft.GroupConfig;
import io.skep.raft.ratis.RaftLogReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the events of a Raft journal from its files, without joining its Raft group.
 *
 * <p>The event store is rebuilt in a work directory, from the latest checkpoint (Raft snapshot) and
 * the log after it. So the journal is not changed, and may be in use. Entries at the end of the log
 * are included even if they are not committed yet.
 */
public final class RaftEventSource implements EventSource {
  private static final Pattern CHECKPOINT = Pattern.compile("checkpoint\\.(\\d+)_(\\d+)");
  private static final int PAGE_SIZE = 1_000;

  private final EventStore store;
  private final Runnable onClose;

  private RaftEventSource(EventStore store, Runnable onClose) {
    this.store = store;
    this.onClose = onClose;
  }

  /**
   * Opens a journal for reading. The caller deletes {@code workDir} afterwards, which must not
   * exist yet. Fails if a file is unreadable, damaged, or was just deleted by the running journal.
   */
  public static RaftEventSource open(Path journalDir, Path workDir) throws IOException {
    var groupDir = GroupConfig.standalone(journalDir.resolve("raft"), "reader").groupDir();
    var store = EventStore.open(workDir);
    try {
      var checkpoint = newestCheckpoint(groupDir.resolve("sm")); // Ratis's state machine directory
      if (checkpoint.isPresent()) {
        store.replaceBy(checkpoint.get());
      }
      var applier = new EntryApplier(store);
      RaftLogReader.read(
          groupDir.resolve("current"),
          applier.state().appliedIndex() + 1,
          (term, index, entry) -> {
            if (entry.length == 0) {
              applier.skip(term, index); // an entry of Ratis itself
            } else {
              applier.apply(term, index, LogEntry.decode(entry));
            }
          });
      return new RaftEventSource(store, store::close);
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Reads the events of an open store, which stays open when the source is closed. */
  static EventSource of(EventStore store) {
    return new RaftEventSource(store, () -> {});
  }

  static Optional<Path> newestCheckpoint(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return Optional.empty();
    }
    try (var entries = Files.list(directory)) {
      return entries
          .filter(entry -> CHECKPOINT.matcher(entry.getFileName().toString()).matches())
          .max(Comparator.comparingLong(RaftEventSource::raftIndex));
    }
  }

  static long raftIndex(Path checkpoint) {
    var name = checkpoint.getFileName().toString();
    return Long.parseLong(name.substring(name.indexOf('_') + 1));
  }

  @Override
  public long lastIndex() {
    return store.state().lastEventIndex();
  }

  @Override
  public LogStart start() {
    return store.state().archiveBoundary(); // the last archived event
  }

  @Override
  public List<CopiedEvent> readAfter(long index) {
    return store.eventsAfter(index, PAGE_SIZE).stream()
        .map(RaftEventSource::toCopiedEvent)
        .toList();
  }

  private static CopiedEvent toCopiedEvent(EventStore.IndexedRow indexed) {
    var row = indexed.row();
    var payload = row.body().payload();
    return new CopiedEvent(
        indexed.index(),
        row.term(),
        row.body().writtenAt(),
        row.persistenceId(),
        row.sequenceNr(),
        row.writer(),
        row.body().adapterManifest(),
        payload.serializerId(),
        payload.manifest(),
        payload.encrypted());
  }

  @Override
  public void close() {
    onClose.run();
  }
}
