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
 * manager's disk.
 *
 * <p>Uses RocksDB without its write-ahead log, because the Raft log serves that purpose. Each batch
 * is written and flushed together with the Raft index of its entry. So after a crash the store is
 * in the state after some entry, and Raft applies the later ones again. Reads are thread-safe; only
 * one thread may write.
 */
final class EventStore implements AutoCloseable {
  /** Events per compaction step. The files can be closed or replaced between two steps. */
  private static final long COMPACTED_TOGETHER = 200_000;

  /** Only events above this size count towards the byte limit of {@link #eventsAfter}. */
  static final int LARGE = 8 << 10;

  /** The byte limit of a page of events, so that large events do not fill the heap. */
  private static final long PAGE_BYTES = 4 << 20;

  private final Path directory;
  private final ReentrantLock writing = new ReentrantLock();
  private StoreFiles files;
  private final WriteOptions noLog = new WriteOptions().setDisableWAL(true);
  private final ReentrantReadWriteLock open = new ReentrantReadWriteLock();
  private boolean closed;

  private EventStore(Path directory, StoreFiles files) {
    this.directory = directory;
    this.files = files;
  }

  /** Opens the store, or creates an empty one. */
  static EventStore open(Path directory) throws IOException {
    new StoreDirectory(directory).recover();
    Files.createDirectories(directory);
    try {
      return new EventStore(directory, StoreFiles.open(directory));
    } catch (RocksDBException e) {
      throw new IOException(
          "cannot open the event store in " + directory + ": " + e.getMessage(), e);
    }
  }

  /**
   * Closes and reopens the database, after an error from which RocksDB cannot recover. Unflushed
   * data is lost, so the store returns to the state after an earlier entry.
   */
  void reopen() throws IOException {
    reopen(() -> {});
  }

  /** Replaces the content with that of a checkpoint. Readers wait while the files are replaced. */
  void replaceBy(Path checkpoint) throws IOException {
    var place = new StoreDirectory(directory);
    place.prepare(checkpoint);
    reopen(place::swap);
  }

  private void reopen(Exchange whileClosed) throws IOException {
    open.writeLock().lock();
    try {
      check();
      files.close();
      closed = true;
      whileClosed.run();
      files = StoreFiles.open(directory);
      closed = false;
    } catch (RocksDBException e) {
      throw new IOException("cannot reopen the event store in " + directory, e);
    } finally {
      open.writeLock().unlock();
    }
  }

  private interface Exchange {
    void run() throws IOException;
  }

  /** Whether the database was opened read-only because the disk was full. */
  boolean isReadOnly() {
    return reading(() -> files.isReadOnly());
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
    var bytes = get(StoreFiles::replay, StoreKeys.numbered(persistenceId, sequenceNr));
    return bytes == null ? 0 : new ByteReader(bytes).varLong();
  }

  /** At most {@code limit} events after an index, in order; fewer if they are large. */
  List<IndexedRow> eventsAfter(long afterIndex, int limit) {
    return reading(
        () -> {
          var found = new ArrayList<IndexedRow>(Math.min(limit, 1024));
          try (var at = files.db().newIterator(files.events())) {
            at.seek(StoreKeys.event(afterIndex + 1));
            for (long bytes = 0;
                at.isValid() && found.size() < limit && bytes < PAGE_BYTES;
                at.next()) {
              byte[] row = at.value();
              bytes += row.length > LARGE ? row.length : 0;
              found.add(new IndexedRow(StoreKeys.eventIndex(at.key()), EventRow.of(row)));
            }
            at.status();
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
    return reading(
        () -> {
          try {
            return files.eventsOf(persistenceId, from, to, PAGE_BYTES);
          } catch (RocksDBException e) {
            throw failed("cannot read the events of " + persistenceId, e);
          }
        });
  }

  /** An entity's snapshots with sequence numbers within these bounds, the newest first. */
  List<SnapshotRow> snapshots(String persistenceId, long from, long to) {
    return reading(
        () -> {
          try {
            return files.snapshots(persistenceId, from, to);
          } catch (RocksDBException e) {
            throw failed("cannot read the snapshots of " + persistenceId, e);
          }
        });
  }

  /** Starts a write batch, which becomes visible with {@link StoreChange#commit}. */
  StoreChange change() {
    return new StoreChange(this, files);
  }

  void write(WriteBatch batch) {
    reading(
        () -> {
          writing.lock();
          try {
            files.db().write(noLog, batch);
            return true;
          } catch (RocksDBException e) {
            throw failed("cannot write to the event store", e);
          } finally {
            writing.unlock();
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
    return reading(
        () -> {
          try (var flush = new FlushOptions().setWaitForFlush(true);
              var checkpoint = Checkpoint.create(files.db())) {
            files.db().flush(flush, files.families());
            writing.lock();
            try {
              var state = state();
              files.db().flush(flush, files.families());
              checkpoint.createCheckpoint(target.toString());
              return state;
            } finally {
              writing.unlock();
            }
          } catch (RocksDBException e) {
            throw failed("cannot make a checkpoint in " + target, e);
          }
        });
  }

  /** The size of the files in bytes, without those that only a checkpoint needs. */
  long bytes() {
    return reading(() -> files.bytes());
  }

  long unflushedBytes() {
    return reading(() -> files.unflushedBytes());
  }

  /**
   * Rewrites the files without the rows that were replaced or deleted, which takes about a second
   * per 100 MB. Other calls are blocked only if the store is closed or replaced in the meantime.
   */
  void compact() {
    var state = state();
    for (long first = 0; first <= state.lastEvent(); ) {
      long from = first;
      long until = Math.max(first, state.start().index()) + COMPACTED_TOGETHER;
      reading(() -> compacted(files.events(), from, until));
      first = until;
    }
    for (var family : List.of(files.replay(), files.entities(), files.snapshots())) {
      reading(() -> compacted(family, -1, -1));
    }
  }

  /** Compacts a range of event indexes, or the whole column family if {@code from} is negative. */
  private boolean compacted(ColumnFamilyHandle family, long from, long until) {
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
    open.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        files.close();
      }
      noLog.close();
    } finally {
      open.writeLock().unlock();
    }
  }

  private byte @Nullable [] get(Function<StoreFiles, ColumnFamilyHandle> family, byte[] key) {
    open.readLock().lock();
    try {
      check();
      return files.db().get(family.apply(files), key);
    } catch (RocksDBException e) {
      throw failed("cannot read", e);
    } finally {
      open.readLock().unlock();
    }
  }

  private <T> T reading(Supplier<T> use) {
    open.readLock().lock();
    try {
      check();
      return use.get();
    } finally {
      open.readLock().unlock();
    }
  }

  private void check() {
    if (closed) {
      throw new JournalUnavailableException(
          JournalUnavailableException.Reason.CLOSED, "the journal in " + directory + " is closed");
    }
  }

  private StoreFailedException failed(String what, RocksDBException cause) {
    return new StoreFailedException(what + " (" + directory + ")", cause);
  }

  record IndexedRow(long index, EventRow row) {}
}
