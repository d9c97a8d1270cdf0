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
 * The Raft snapshots. They are checkpoints of the store, which are created in the background after
 * a certain amount of log, or received from the leader.
 *
 * <p>A checkpoint is a directory of hard links, so it needs a flush but no copy. When it is
 * complete, Ratis purges the log before it. The previous checkpoint is kept, since it may still be
 * being sent to a follower.
 *
 * <p>If the retention has removed enough, the store is compacted first. Old checkpoints share files
 * with the store, so the disk gets the space back when the next two are complete.
 */
final class Checkpoints implements StateMachineStorage {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
  private static final String UNFINISHED = "checkpoint.unfinished";
  private static final Pattern NAME = Pattern.compile("checkpoint\\.(\\d+)_(\\d+)");

  /** The store is compacted when this part of it is unused, so each byte is rewritten rarely. */
  private static final int COMPACTED_PART = 10;

  private static final long LEAST_COMPACTED = 1L << 20;

  /** How long after a compaction the checkpoint before it is replaced. */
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

  /** Loads the existing checkpoints from the group's directory. */
  synchronized void use(Path machineDirectory) throws IOException {
    directory = machineDirectory;
    newest = all(machineDirectory).stream().findFirst().orElse(null);
  }

  @Nullable CheckpointSnapshot newest() {
    return newest;
  }

  /**
   * Counts the bytes appended to the log, and starts a checkpoint if there are enough. {@code made}
   * is called when it is complete.
   */
  void logged(int bytes) {
    loggedInAll.addAndGet(bytes);
    boolean due = logged.addAndGet(bytes) >= everyBytes || isBeforeCompaction();
    if (due && running.compareAndSet(false, true)) {
      logged.set(0);
      compactedAt = 0;
      background.execute(this::makeAndRelease);
    }
  }

  /** The bytes that this process has applied from the log. */
  long loggedInAll() {
    return loggedInAll.get();
  }

  /** Whether the last but one checkpoint still has the files from before a compaction. */
  private boolean isBeforeCompaction() {
    long then = compactedAt;
    return then != 0 && System.nanoTime() - then > REPLACED_NANOS;
  }

  /** Counts the bytes that were removed from the store, and compacts it if there are enough. */
  void freed(long bytes) {
    if (bytes > 0
        && unused.addAndGet(bytes) >= Math.max(LEAST_COMPACTED, store.bytes() / COMPACTED_PART)
        && running.compareAndSet(false, true)) {
      background.execute(this::compactAndMake);
    }
  }

  /** The size of what was removed, but still takes space in the store; not known after a start. */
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

  /** Creates a checkpoint now. Has no effect if nothing was applied since the last one. */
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
