package io.skep.journal.raft;

import io.skep.raft.ratis.LogCorruptException;
import io.skep.raft.ratis.LogInspection;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds a damaged store again. It is derived from the latest checkpoint and the Raft log after it,
 * and the member does not start if those two leave a gap.
 */
public final class StoreRepair {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRepair.class);

  private StoreRepair() {}

  /** Opens the store, or an empty one in the place of a damaged one, which is set aside. */
  static EventStore open(RaftJournalConfig config) throws IOException {
    try {
      return EventStore.open(config.storeDir());
    } catch (IOException e) {
      if (!isDamage(e)) {
        throw e;
      }
      dropNeedlessCheckpoints(config.group().groupDir());
      Path aside = new StoreDirectory(config.storeDir()).setAside();
      LOG.warn(
          "{}; moved it to {}, and building it again from the Raft log", e.getMessage(), aside);
      return EventStore.open(config.storeDir());
    }
  }

  /** Checkpoints share their files with the store, and so its damage. A whole log needs none. */
  private static void dropNeedlessCheckpoints(Path group) throws IOException {
    var log = LogInspection.inspect(group.resolve("current"));
    var newest = RaftEventSource.newestCheckpoint(group.resolve("sm"));
    if (newest.isPresent()
        && log.first() == 0
        && log.next() > RaftEventSource.raftIndex(newest.get())) {
      var _ = new StoreDirectory(group.resolve("sm")).setAside();
    }
  }

  /** Whether files of a journal are damaged, and not just locked, forbidden or short of space. */
  public static boolean isDamage(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LogCorruptException) {
        return true;
      }
      if (cause instanceof RocksDBException store && store.getStatus() != null) {
        return store.getStatus().getCode() == Status.Code.Corruption
            || String.valueOf(store.getMessage()).contains("No such file");
      }
    }
    return false;
  }
}
