package io.skep.journal.raft;

import io.skep.journal.JournalUnavailableException;
import io.skep.journal.Pages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Stores the events, the entities' latest sequence numbers ("heads") and their snapshots on this
 * manager's disk. An event has a global index, and a sequence number within its entity.
 *
 * <p>Uses RocksDB without its write-ahead log, because the Raft log serves that purpose. Each batch
 * is written and flushed together with the Raft index of its entry ({@link StoreState}). So after a
 * crash the store is in the state after some entry, and Raft applies the later ones again. Reads
 * are thread-safe; only one thread may write.
 */
final class EventStore implements AutoCloseable {
  /** Events per compaction step. The files can be closed or replaced between two steps. */
  private static final long COMPACTION_BATCH_SIZE = 200_000;

  /** Only events above this size count towards the byte limit of {@link #eventsAfter}. */
  static final int LARGE_EVENT_BYTES = 8 << 10;

  /** The byte limit of a page of events, so that large events do not fill the heap. */
  private static final long MAX_PAGE_BYTES = 4 << 20;

  private final Path directory;
  private final ReentrantLock batchLock = new ReentrantLock();
  private StoreFiles files;
  private final WriteOptions withoutWal = new WriteOptions().setDisableWAL(true);
  private final ReentrantReadWriteLock filesLock = new ReentrantReadWriteLock();
  private boolean closed;

  private EventStore(Path directory, StoreFiles files) {
    this.directory = directory;
    this.files = files;
  }

  static EventStore open(Path directory) throws IOException {
    new StoreDirectory(directory).recover(); // completes or reverts an interrupted replaceBy()
    Files.createDirectories(directory);
    try {
      return new EventStore(directory, StoreFiles.open(directory));
    } catch (RocksDBException e) {
      throw new IOException(
          "cannot open the event store in " + directory + ": " + e.getMessage(), e);
    }
  }

  /** Reopens the database after a fatal RocksDB error. Unflushed entries are lost. */
  void reopen() throws IOException {
    reopen(() -> {});
  }

  /** Replaces the content with that of a checkpoint. Readers wait while the files are replaced. */
  void replaceBy(Path checkpoint) throws IOException {
    var storeDirectory = new StoreDirectory(directory);
    storeDirectory.prepare(checkpoint);
    reopen(storeDirectory::swap);
  }

  private void reopen(FileAction whileClosed) throws IOException {
    filesLock.writeLock().lock();
    try {
      requireOpen();
      files.close();
      closed = true;
      whileClosed.run();
      files = StoreFiles.open(directory);
      closed = false;
    } catch (RocksDBException e) {
      throw new IOException("cannot reopen the event store in " + directory, e);
    } finally {
      filesLock.writeLock().unlock();
    }
  }

  private interface FileAction {
    void run() throws IOException;
  }

  /** Whether the database was opened read-only because the disk was full. */
  boolean isReadOnly() {
    return withOpenFiles(() -> files.isReadOnly());
  }

  StoreState state() {
    var bytes = get(StoreFiles::meta, StoreKeys.STATE);
    return bytes == null ? StoreState.EMPTY : StoreState.of(bytes);
  }

  /** The head of an entity. For unknown entities this needs no disk access. */
  EntityHead head(String persistenceId) {
    var bytes = get(StoreFiles::entities, StoreKeys.entity(persistenceId));
    return bytes == null ? EntityHead.NONE : EntityHead.of(bytes);
  }

  Optional<EventRow> event(long index) {
    return Optional.ofNullable(get(StoreFiles::events, StoreKeys.event(index))).map(EventRow::of);
  }

  /** The log index of an entity's event, or 0 if no event has this sequence number. */
  long indexOf(String persistenceId, long sequenceNr) {
    var bytes = get(StoreFiles::sequenceIndex, StoreKeys.sequenceKey(persistenceId, sequenceNr));
    return bytes == null ? 0 : new ByteReader(bytes).varLong();
  }

  /** At most {@code limit} events after an index, in order; fewer if they are large. */
  List<IndexedRow> eventsAfter(long afterIndex, int limit) {
    return withOpenFiles(
        () -> {
          var found = new ArrayList<IndexedRow>(Math.min(limit, 1024));
          try (var iterator = files.db().newIterator(files.events())) {
            iterator.seek(StoreKeys.event(afterIndex + 1));
            for (long bytes = 0;
                iterator.isValid() && found.size() < limit && bytes < MAX_PAGE_BYTES;
                iterator.next()) {
              byte[] row = iterator.value();
              bytes += row.length > LARGE_EVENT_BYTES ? row.length : 0;
              found.add(new IndexedRow(StoreKeys.eventIndex(iterator.key()), EventRow.of(row)));
            }
            iterator.status();
            return found;
          } catch (RocksDBException e) {
            throw failed("cannot read events after " + afterIndex, e);
          }
        });
  }

  /** Streams an entity's events in order, a page at a time. Both bounds are inclusive. */
  Stream<IndexedRow> eventsOf(String persistenceId, long from, long to) {
    return Pages.stream(
        () -> pageOf(persistenceId, from, to),
        last -> pageOf(persistenceId, last.row().sequenceNr() + 1, to));
  }

  private List<IndexedRow> pageOf(String persistenceId, long from, long to) {
    return withOpenFiles(
        () -> {
          try {
            return files.eventsOf(persistenceId, from, to, MAX_PAGE_BYTES);
          } catch (RocksDBException e) {
            throw failed("cannot read the events of " + persistenceId, e);
          }
        });
  }

  /** An entity's snapshots with sequence numbers within these bounds, the newest first. */
  List<SnapshotRow> snapshots(String persistenceId, long from, long to) {
    return withOpenFiles(
        () -> {
          try {
            return files.snapshots(persistenceId, from, to);
          } catch (RocksDBException e) {
            throw failed("cannot read the snapshots of " + persistenceId, e);
          }
        });
  }

  StoreBatch newBatch() {
    return new StoreBatch(this, files);
  }

  void write(WriteBatch batch) {
    withOpenFiles(
        () -> {
          batchLock.lock();
          try {
            files.db().write(withoutWal, batch);
            return true;
          } catch (RocksDBException e) {
            throw failed("cannot write to the event store", e);
          } finally {
            batchLock.unlock();
          }
        });
  }

  /**
   * Flushes all data to disk, then creates hard links to the files in a new directory.
   *
   * <p>The first, long flush runs without blocking writers. They only wait for a second, short
   * flush and the links, so that the checkpoint has exactly the returned state.
   */
  StoreState checkpoint(Path target) {
    return withOpenFiles(
        () -> {
          try (var flush = new FlushOptions().setWaitForFlush(true);
              var checkpoint = Checkpoint.create(files.db())) {
            files.db().flush(flush, files.families());
            batchLock.lock();
            try {
              var state = state();
              files.db().flush(flush, files.families());
              checkpoint.createCheckpoint(target.toString());
              return state;
            } finally {
              batchLock.unlock();
            }
          } catch (RocksDBException e) {
            throw failed("cannot make a checkpoint in " + target, e);
          }
        });
  }

  /** The size of the files in bytes, without those that only a checkpoint needs. */
  long bytes() {
    return withOpenFiles(() -> files.liveSstBytes());
  }

  long unflushedBytes() {
    return withOpenFiles(() -> files.unflushedBytes());
  }

  /**
   * Rewrites the files without the rows that were replaced or deleted, which takes about a second
   * per 100 MB. Other calls are blocked only if the store is closed or replaced in the meantime.
   */
  void compact() {
    var state = state();
    for (long first = 0; first <= state.lastEventIndex(); ) {
      long from = first;
      // The events up to the boundary have moved to an archive, so they add no work to a step.
      long until = Math.max(first, state.archiveBoundary().index()) + COMPACTION_BATCH_SIZE;
      withOpenFiles(() -> compactRange(files.events(), from, until));
      first = until;
    }
    for (var family : List.of(files.sequenceIndex(), files.entities(), files.snapshots())) {
      withOpenFiles(() -> compactRange(family, -1, -1));
    }
  }

  /** Compacts a range of event indexes, or the whole column family if {@code from} is negative. */
  private boolean compactRange(ColumnFamilyHandle family, long from, long until) {
    try {
      if (from < 0) {
        files.db().compactRange(family);
      } else {
        files.db().compactRange(family, StoreKeys.event(from), StoreKeys.event(until));
      }
      return true;
    } catch (RocksDBException e) {
      throw failed("cannot compact the event store", e);
    }
  }

  @Override
  public void close() {
    filesLock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        files.close();
      }
      withoutWal.close();
    } finally {
      filesLock.writeLock().unlock();
    }
  }

  private byte @Nullable [] get(Function<StoreFiles, ColumnFamilyHandle> family, byte[] key) {
    filesLock.readLock().lock();
    try {
      requireOpen();
      return files.db().get(family.apply(files), key);
    } catch (RocksDBException e) {
      throw failed("cannot read", e);
    } finally {
      filesLock.readLock().unlock();
    }
  }

  private <T> T withOpenFiles(Supplier<T> action) {
    filesLock.readLock().lock();
    try {
      requireOpen();
      return action.get();
    } finally {
      filesLock.readLock().unlock();
    }
  }

  private void requireOpen() {
    if (closed) {
      throw new JournalUnavailableException(
          JournalUnavailableException.Reason.CLOSED, "the journal in " + directory + " is closed");
    }
  }

  private StoreFailedException failed(String message, RocksDBException cause) {
    return new StoreFailedException(message + " (" + directory + ")", cause);
  }

  record IndexedRow(long index, EventRow row) {}
}
