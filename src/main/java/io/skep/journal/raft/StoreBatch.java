package io.skep.journal.raft;

import java.util.HashMap;
import java.util.Map;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** A RocksDB write batch with the changes of one Raft entry, which are committed atomically. */
final class StoreBatch implements AutoCloseable {
  /** Up to this many keys are deleted one by one, because range deletions slow later reads. */
  private static final int MAX_SINGLE_DELETES = 1_000;

  private final EventStore store;
  private final StoreFiles files;
  private final WriteBatch batch = new WriteBatch();
  private final Map<String, EntityHead> heads = new HashMap<>();

  StoreBatch(EventStore store, StoreFiles files) {
    this.store = store;
    this.files = files;
  }

  /** The new heads (latest sequence numbers) of the entities changed in this batch. */
  Map<String, EntityHead> heads() {
    return heads;
  }

  void putHead(String persistenceId, EntityHead entityHead) {
    heads.put(persistenceId, entityHead);
  }

  void putEvent(long index, EventRow row) {
    replaceEvent(index, row.toBytes());
    try {
      batch.put(
          files.sequenceIndex(),
          StoreKeys.sequenceKey(row.persistenceId(), row.sequenceNr()),
          new ByteWriter(10).varLong(index).toBytes());
    } catch (RocksDBException e) {
      throw new StoreFailedException("cannot add event " + index, e);
    }
  }

  void replaceEvent(long index, byte[] row) {
    try {
      batch.put(files.events(), StoreKeys.event(index), row);
    } catch (RocksDBException e) {
      throw new StoreFailedException("cannot write event " + index, e);
    }
  }

  /** Deletes an event, and returns its approximate size in bytes. */
  long removeEvent(long index, EventRow row) {
    byte[] key = StoreKeys.sequenceKey(row.persistenceId(), row.sequenceNr());
    try {
      batch.delete(files.events(), StoreKeys.event(index));
      batch.delete(files.sequenceIndex(), key);
      return (long) row.toBytes().length + key.length;
    } catch (RocksDBException e) {
      throw new StoreFailedException("cannot remove event " + index, e);
    }
  }

  /** Deletes events from the index by entity and sequence number, so that replay skips them. */
  void hideEvents(String persistenceId, long from, long to) {
    try {
      if (to - from >= MAX_SINGLE_DELETES) {
        batch.deleteRange(
            files.sequenceIndex(),
            StoreKeys.sequenceKey(persistenceId, from),
            StoreKeys.sequenceKey(persistenceId, to + 1));
        return;
      }
      for (long number = from; number <= to; number++) {
        batch.delete(files.sequenceIndex(), StoreKeys.sequenceKey(persistenceId, number));
      }
    } catch (RocksDBException e) {
      throw new StoreFailedException("cannot delete events of " + persistenceId, e);
    }
  }

  void putSnapshot(String persistenceId, SnapshotRow row) {
    try {
      batch.put(
          files.snapshots(), StoreKeys.sequenceKey(persistenceId, row.sequenceNr()), row.toBytes());
    } catch (RocksDBException e) {
      throw new StoreFailedException("cannot add a snapshot of " + persistenceId, e);
    }
  }

  void deleteSnapshot(String persistenceId, long sequenceNr) {
    try {
      batch.delete(files.snapshots(), StoreKeys.sequenceKey(persistenceId, sequenceNr));
    } catch (RocksDBException e) {
      throw new StoreFailedException("cannot delete a snapshot of " + persistenceId, e);
    }
  }

  void commit(StoreState state) {
    try {
      for (var head : heads.entrySet()) {
        byte[] key = StoreKeys.entity(head.getKey());
        if (head.getValue().equals(EntityHead.NONE)) {
          batch.delete(files.entities(), key);
        } else {
          batch.put(files.entities(), key, head.getValue().toBytes());
        }
      }
      batch.put(files.meta(), StoreKeys.STATE, state.toBytes());
    } catch (RocksDBException e) {
      throw new StoreFailedException("cannot add the state", e);
    }
    store.write(batch);
  }

  @Override
  public void close() {
    batch.close();
  }
}
