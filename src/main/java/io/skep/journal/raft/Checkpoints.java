package io.skep.journal.raft;

import io.skep.files.Directories;
import io.skep.journal.JournalUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the Raft snapshots. A snapshot is a RocksDB checkpoint of the event store, either created
 * in the background after a configured amount of log, or received from the leader.
 *
 * <p>A checkpoint is a directory of hard links, so it needs a flush but no copy. When it is
 * complete, Ratis purges the log before it. The previous checkpoint is retained, because a follower
 * may still be receiving it.
 *
 * <p>The store is compacted when enough of its rows have been deleted. Old checkpoints share files
 * with the store, so the disk space is released only after two more checkpoints.
 */
final class Checkpoints implements StateMachineStorage {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
  private static final String UNFINISHED = "checkpoint.unfinished";
  private static final Pattern NAME = Pattern.compile("checkpoint\\.(\\d+)_(\\d+)");

  /** Compact when a tenth of the store is garbage, so that each byte is rewritten rarely. */
  private static final int COMPACTED_PART = 10;

  private static final long LEAST_COMPACTED = 1L << 20;

  /** The delay from a compaction to the second checkpoint, which releases the old files. */
  private static final long REPLACED_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final EventStore store;
  private final Executor background;
  private final long everyBytes;
  private final Runnable made;
  private final AtomicLong logged = new AtomicLong();
  private final AtomicLong loggedInAll = new AtomicLong();
  private final AtomicBoolean running = new AtomicBoolean();
  private final AtomicLong unused = new AtomicLong();
  private volatile long compactedAt;
  private volatile @Nullable Path directory;
  private volatile @Nullable CheckpointSnapshot newest;

  Checkpoints(EventStore store, Executor background, long everyBytes, Runnable made) {
    this.store = store;
    this.background = background;
    this.everyBytes = everyBytes;
    this.made = made;
  }

  /** Sets the state machine's directory and finds the newest checkpoint in it. */
  synchronized void use(Path machineDirectory) throws IOException {
    directory = machineDirectory;
    newest = all(machineDirectory).stream().findFirst().orElse(null);
  }

  @Nullable CheckpointSnapshot newest() {
    return newest;
  }

  /** Counts bytes applied from the log, and starts a checkpoint if one is due. */
  void logged(int bytes) {
    loggedInAll.addAndGet(bytes);
    boolean due = logged.addAndGet(bytes) >= everyBytes || isBeforeCompaction();
    if (due && running.compareAndSet(false, true)) {
      logged.set(0);
      compactedAt = 0;
      background.execute(this::makeAndRelease);
    }
  }

  long loggedInAll() {
    return loggedInAll.get();
  }

  /** Whether it is time to drop the checkpoint that holds the files from before a compaction. */
  private boolean isBeforeCompaction() {
    long then = compactedAt;
    return then != 0 && System.nanoTime() - then > REPLACED_NANOS;
  }

  /** Counts bytes deleted from the store, and starts a compaction if one is due. */
  void freed(long bytes) {
    if (bytes > 0
        && unused.addAndGet(bytes) >= Math.max(LEAST_COMPACTED, store.bytes() / COMPACTED_PART)
        && running.compareAndSet(false, true)) {
      background.execute(this::compactAndMake);
    }
  }

  /** The size of deleted rows that await compaction, counted since this process started. */
  long unused() {
    return unused.get();
  }

  private void compactAndMake() {
    long before = unused.get();
    try {
      store.compact();
      unused.addAndGet(-before);
      compactedAt = Math.max(1, System.nanoTime());
    } catch (StoreFailedException | JournalUnavailableException e) {
      LOG.warn("could not compact the store; it stays larger than it need be", e);
    } finally {
      makeAndRelease();
    }
  }

  /** Reloads the checkpoints after Ratis has replaced them with a received one. */
  synchronized void lookAgain() throws IOException {
    var known = directory;
    if (known != null) {
      use(known);
    }
  }

  /** Creates a checkpoint, unless nothing was applied since the last one. */
  synchronized void make() throws IOException {
    var target = directory;
    var before = newest;
    long applied = store.state().appliedIndex();
    if (target == null || applied < 0 || (before != null && before.getIndex() >= applied)) {
      return;
    }
    Files.createDirectories(target);
    var unfinished = target.resolve(UNFINISHED);
    Directories.delete(unfinished);
    var state = store.checkpoint(unfinished);
    var checkpoint =
        target.resolve("checkpoint." + state.appliedTerm() + "_" + state.appliedIndex());
    Directories.move(unfinished, checkpoint);
    newest = new CheckpointSnapshot(checkpoint, state.appliedTerm(), state.appliedIndex());
    for (var old : all(target)) {
      if (before != null && old.getIndex() < before.getIndex()) {
        Directories.delete(old.directory());
      }
    }
  }

  private void makeAndRelease() {
    try {
      make();
      made.run();
    } catch (IOException | StoreFailedException | JournalUnavailableException e) {
      LOG.warn("could not create a checkpoint; the Raft log is not purged", e);
    } finally {
      running.set(false);
    }
  }

  @Override
  public void init(RaftStorage storage) {}

  @Override
  public @Nullable CheckpointSnapshot getLatestSnapshot() {
    return newest;
  }

  @Override
  public void format() {}

  @Override
  public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}

  /** Lists the checkpoints, newest first, and deletes unfinished ones. */
  private static List<CheckpointSnapshot> all(Path machineDirectory) throws IOException {
    var found = new ArrayList<CheckpointSnapshot>();
    if (!Files.isDirectory(machineDirectory)) {
      return found;
    }
    try (var entries = Files.newDirectoryStream(machineDirectory, "checkpoint.*")) {
      for (var entry : entries) {
        var name = NAME.matcher(entry.getFileName().toString());
        if (name.matches()) {
          found.add(
              new CheckpointSnapshot(
                  entry, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
        } else {
          Directories.delete(entry);
        }
      }
    }
    found.sort(Comparator.comparingLong(CheckpointSnapshot::getIndex).reversed());
    return found;
  }
}
