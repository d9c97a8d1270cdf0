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
 * Replaces a corrupt event store with an empty one. The Raft member then rebuilds the store from
 * the latest checkpoint and the Raft log, and refuses to start if those two leave a gap.
 */
public final class StoreRepair {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRepair.class);

  private StoreRepair() {}

  static EventStore open(RaftJournalConfig config) throws IOException {
    try {
      return EventStore.open(config.storeDir());
    } catch (IOException e) {
      if (!isCorruption(e)) {
        throw e;
      }
      discardCheckpointsIfLogComplete(config.group().groupDir());
      Path movedTo = new StoreDirectory(config.storeDir()).setAside();
      LOG.warn(
          "{}; moved it to {}, and building it again from the Raft log", e.getMessage(), movedTo);
      return EventStore.open(config.storeDir());
    }
  }

  /**
   * Moves the checkpoints aside if the Raft log is complete and so makes them unnecessary.
   * Checkpoints share files with the store through hard links, so they may be corrupt too.
   */
  private static void discardCheckpointsIfLogComplete(Path groupDir) throws IOException {
    var log = LogInspection.inspect(groupDir.resolve("current"));
    // "sm" is Ratis's state machine directory; "current" has its log.
    var newest = RaftEventSource.newestCheckpoint(groupDir.resolve("sm"));
    if (newest.isPresent()
        && log.first() == 0
        && log.next() > RaftEventSource.raftIndex(newest.get())) {
      var _ = new StoreDirectory(groupDir.resolve("sm")).setAside();
    }
  }

  /** Whether a failure means corrupt or missing files, not a lock, permission or full disk. */
  public static boolean isCorruption(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LogCorruptException) {
        return true;
      }
      if (cause instanceof RocksDBException rocksError && rocksError.getStatus() != null) {
        return rocksError.getStatus().getCode() == Status.Code.Corruption
            || String.valueOf(rocksError.getMessage()).contains("No such file");
      }
    }
    return false;
  }
}
