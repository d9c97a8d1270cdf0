package io.skep.audit.eventtree;

import io.skep.audit.history.ArchiveRecord;
import io.skep.audit.proof.CompactRange;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.SignerKey;
import io.skep.audit.proof.TilePath;
import io.skep.audit.proof.VerifierKey;
import io.skep.journal.EventLog;
import io.skep.journal.LogStart;
import io.skep.journal.StoredEvent;
import io.skep.model.EventPlace;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the Merkle tree over this manager's event log, and signs checkpoints of it. Hashes are
 * served in tiles of 256, as in C2SP {@code tlog-tiles}. Thread-safe.
 *
 * <p>The stored hashes are a cache: their directory can be deleted while the daemon is stopped.
 * While they exist, they also reveal tampering: if the log no longer matches them, no more
 * checkpoints are signed.
 */
public final class EventTree implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EventTree.class);
  private static final long RETRY_DELAY_NANOS = 1_000_000_000;

  /** How long to batch new events before hashing them, unless a caller is waiting. */
  private static final long BATCH_DELAY_MILLIS = 100;

  private final EventLog log;
  private final TreeFiles files;
  private final SignerKey signer;
  private final EventLog.Subscription subscription;
  private String error = "";
  private long awaitedIndex;
  private volatile boolean closed;

  private EventTree(EventLog log, TreeFiles files, SignerKey signer) {
    this.log = log;
    this.files = files;
    this.signer = signer;
    // Reads the last hashed event again, to check that the log still has it unchanged.
    this.subscription = log.subscribe(Math.max(0, files.range().size() - 1), this::onEvents);
  }

  /**
   * Opens the tree stored in the directory, and subscribes it to the log. The signer's name
   * identifies the log, and is the same on all managers.
   */
  public static EventTree open(EventLog log, Path directory, SignerKey signer) throws IOException {
    return new EventTree(log, TreeFiles.open(directory), signer);
  }

  private void onEvents(List<StoredEvent> events) {
    try {
      if (events.getFirst().place() != EventPlace.LIVE) { // already archived, so not hashed here
        return;
      }
      if (events.getFirst().persistenceId().equals(LogStart.PLACEHOLDER_ID)) {
        skipArchived(events.getFirst().index()); // this event stands for all archived ones
        return;
      }
      List<Hash> leaves = events.stream().map(EventTree::leaf).toList();
      long alreadyHashed = files.range().size() - events.getFirst().index() + 1;
      if (alreadyHashed < 0) {
        throw new IllegalStateException(
            "event " + (files.range().size() + 1) + " is not in the log any more");
      }
      if (alreadyHashed > 0) {
        requireSameLeaf(events.getFirst().index(), leaves.getFirst());
      }
      writeWithRetry(() -> files.append(leaves.subList((int) alreadyHashed, leaves.size())));
      long archived = log.lastArchivedIndex();
      if (archived > files.archivedLeaves() && archived <= files.range().size()) {
        writeWithRetry(() -> files.dropUpTo(archived));
      }
      awaitBatch();
    } catch (RuntimeException e) {
      setError(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  /** If the tree lacks archived events, resumes from the hashes that the log stores for them. */
  private void skipArchived(long archived) {
    if (files.range().size() < archived) {
      byte[] rightEdge =
          Base64.getDecoder().decode(ArchiveRecord.read(log, archived).state().tree());
      writeWithRetry(() -> files.restartAt(archived, rightEdge));
    }
  }

  /** Waits for more events, because a file write per commit would slow down the log. */
  private synchronized void awaitBatch() {
    long size = files.range().size();
    if (!closed && awaitedIndex <= size && log.lastIndex() - size < TilePath.FULL_WIDTH) {
      try {
        TimeUnit.MILLISECONDS.timedWait(this, BATCH_DELAY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static Hash leaf(StoredEvent event) {
    return CanonicalEvent.of(event).leafHash();
  }

  private void requireSameLeaf(long index, Hash leaf) {
    if (!leaf.equals(files.hash(0, index - 1))) {
      throw new IllegalStateException(
          "event "
              + index
              + " is not the one that this manager had in its log before: the log was"
              + " changed, or replaced by another");
    }
  }

  private interface Change {
    void run() throws IOException;
  }

  /** Applies a change to the files, and retries until it succeeds, for example on a full disk. */
  private void writeWithRetry(Change change) {
    for (boolean isRetried = false; !closed; isRetried = true) {
      try {
        applyChange(change);
        return;
      } catch (IOException e) {
        if (!isRetried) {
          LOG.warn("the tree of events cannot be written, will retry", e);
        }
        setError(e.toString());
        LockSupport.parkNanos(this, RETRY_DELAY_NANOS);
      }
    }
  }

  private synchronized void applyChange(Change change) throws IOException {
    change.run();
    error = "";
    notifyAll();
  }

  private synchronized void setError(String message) {
    error = message;
    notifyAll();
  }

  /** Returns why the tree cannot keep up with the log; empty if it can. */
  public synchronized Optional<String> error() {
    return Optional.of(error).filter(message -> !message.isEmpty());
  }

  public VerifierKey verifierKey() {
    return signer.verifier();
  }

  /**
   * Waits until the tree covers all events that are currently in the log, and signs it. Throws
   * {@link TreeUnavailableException} on a timeout, or if the tree does not match the log.
   */
  public synchronized SignedTree awaitSigned(Duration timeout) throws InterruptedException {
    long expected = log.lastIndex();
    awaitedIndex = expected;
    notifyAll();
    long deadline = System.nanoTime() + timeout.toNanos();
    while (files.range().size() < expected || !error.isEmpty()) {
      long remainingMillis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (remainingMillis <= 0 || !error.isEmpty()) {
        throw new TreeUnavailableException(
            "the tree has %d of %d events%s"
                .formatted(files.range().size(), expected, error.isEmpty() ? "" : ": " + error));
      }
      wait(remainingMillis);
    }
    CompactRange range = files.range();
    if (range.size() > log.lastIndex()) {
      throw new TreeUnavailableException(
          "the log ends at event %d, but this manager had %d events before: the end was removed"
              .formatted(log.lastIndex(), range.size()));
    }
    return new SignedTree(range, signer, files, log);
  }

  /** Returns a tile's hashes; empty if the tree does not reach that far, or they are archived. */
  public Optional<byte[]> tile(int level, TilePath tile) {
    long end = tile.index() * TilePath.FULL_WIDTH + tile.width();
    return end <= TreeFiles.hashCount(files.range().size(), level) && files.hasTile(level, tile)
        ? Optional.of(files.tile(level, tile))
        : Optional.empty();
  }

  /** Like {@link #tile}, but returns the leaves' data, each prefixed with a two-byte length. */
  public Optional<byte[]> entries(TilePath tile) {
    long first = tile.index() * TilePath.FULL_WIDTH + 1;
    if (first + tile.width() - 1 > files.range().size() || first <= log.lastArchivedIndex()) {
      return Optional.empty();
    }
    ByteArrayOutputStream entries = new ByteArrayOutputStream();
    new LogPages(log)
        .read(
            first,
            tile.width(),
            event -> {
              byte[] leaf = event.event().toBytes();
              entries.write(leaf.length >> Byte.SIZE);
              entries.write(leaf.length);
              entries.writeBytes(leaf);
            });
    return Optional.of(entries.toByteArray());
  }

  /** Unsubscribes and saves the tree. If saving fails, the next start hashes the rest again. */
  @Override
  public void close() {
    closed = true;
    subscription.close();
    try {
      files.save();
    } catch (IOException e) {
      LOG.warn("the tree of events was not saved", e);
    }
  }
}
