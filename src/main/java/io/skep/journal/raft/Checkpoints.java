package io.skep.journal.raft;

import io.skep.external.files.Directories;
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
  private static final int GARBAGE_DIVISOR = 10;

  private static final long MIN_GARBAGE_BYTES = 1L << 20;

  /** The delay from a compaction to the second checkpoint, which releases the old files. */
  private static final long RELEASE_DELAY_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final EventStore store;
  private final Executor background;
  private final long intervalBytes;
  private final Runnable onCreated;
  private final AtomicLong bytesSinceCheckpoint = new AtomicLong();
  private final AtomicLong totalLoggedBytes = new AtomicLong();
  private final AtomicBoolean running = new AtomicBoolean();
  private final AtomicLong garbageBytes = new AtomicLong();
  private volatile long compactedAtNanos;
  private volatile @Nullable Path directory;
  private volatile @Nullable CheckpointSnapshot newest;

  Checkpoints(EventStore store, Executor background, long intervalBytes, Runnable onCreated) {
    this.store = store;
    this.background = background;
    this.intervalBytes = intervalBytes;
    this.onCreated = onCreated;
  }

  synchronized void load(Path stateMachineDir) throws IOException {
    directory = stateMachineDir;
    newest = listCheckpoints(stateMachineDir).stream().findFirst().orElse(null);
  }

  @Nullable CheckpointSnapshot newest() {
    return newest;
  }

  /** Counts bytes applied from the log, and starts a checkpoint if one is due. */
  void recordLogged(int bytes) {
    totalLoggedBytes.addAndGet(bytes);
    boolean due = bytesSinceCheckpoint.addAndGet(bytes) >= intervalBytes || isReleaseDue();
    if (due && running.compareAndSet(false, true)) {
      bytesSinceCheckpoint.set(0);
      compactedAtNanos = 0;
      background.execute(this::createAndNotify);
    }
  }

  long totalLoggedBytes() {
    return totalLoggedBytes.get();
  }

  /** Whether it is time to drop the checkpoint that holds the files from before a compaction. */
  private boolean isReleaseDue() {
    long compactionNanos = compactedAtNanos;
    return compactionNanos != 0 && System.nanoTime() - compactionNanos > RELEASE_DELAY_NANOS;
  }

  /** Counts bytes deleted from the store, and starts a compaction if one is due. */
  void recordFreed(long bytes) {
    if (bytes > 0
        && garbageBytes.addAndGet(bytes)
            >= Math.max(MIN_GARBAGE_BYTES, store.bytes() / GARBAGE_DIVISOR)
        && running.compareAndSet(false, true)) {
      background.execute(this::compactAndCreate);
    }
  }

  /** The size of deleted rows that await compaction, counted since this process started. */
  long garbageBytes() {
    return garbageBytes.get();
  }

  private void compactAndCreate() {
    long garbageBefore = garbageBytes.get();
    try {
      store.compact();
      garbageBytes.addAndGet(-garbageBefore);
      compactedAtNanos = Math.max(1, System.nanoTime());
    } catch (StoreFailedException | JournalUnavailableException e) {
      LOG.warn("could not compact the store; it stays larger than it need be", e);
    } finally {
      createAndNotify();
    }
  }

  /** Reloads the checkpoints after Ratis has replaced them with a received one. */
  synchronized void reload() throws IOException {
    var current = directory;
    if (current != null) {
      load(current);
    }
  }

  /** Creates a checkpoint, unless nothing was applied since the last one. */
  synchronized void create() throws IOException {
    var parent = directory;
    var previous = newest;
    long applied = store.state().appliedIndex();
    if (parent == null || applied < 0 || (previous != null && previous.getIndex() >= applied)) {
      return;
    }
    Files.createDirectories(parent);
    var unfinished = parent.resolve(UNFINISHED);
    Directories.delete(unfinished);
    var state = store.checkpoint(unfinished);
    var checkpoint =
        parent.resolve("checkpoint." + state.appliedTerm() + "_" + state.appliedIndex());
    Directories.move(unfinished, checkpoint);
    newest = new CheckpointSnapshot(checkpoint, state.appliedTerm(), state.appliedIndex());
    for (var old : listCheckpoints(parent)) {
      if (previous != null && old.getIndex() < previous.getIndex()) {
        Directories.delete(old.directory());
      }
    }
  }

  private void createAndNotify() {
    try {
      create();
      onCreated.run();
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
  private static List<CheckpointSnapshot> listCheckpoints(Path stateMachineDir) throws IOException {
    var found = new ArrayList<CheckpointSnapshot>();
    if (!Files.isDirectory(stateMachineDir)) {
      return found;
    }
    try (var entries = Files.newDirectoryStream(stateMachineDir, "checkpoint.*")) {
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
