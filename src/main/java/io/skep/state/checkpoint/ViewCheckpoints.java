package io.skep.state.checkpoint;

import com.typesafe.config.Config;
import io.skep.external.files.AtomicFile;
import io.skep.journal.EventLog;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.PayloadCipher;
import io.skep.journal.StoredEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewArchive;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically writes the view (the swarm's state) to a checkpoint file as the event log grows.
 *
 * <p>The files are a cache: anything missing is computed from the log. Files of another {@link
 * #VIEW_VERSION} version, damaged files, and files that do not match the log are deleted. They are
 * encrypted like the events. Thread-safe.
 */
public final class ViewCheckpoints implements ViewArchive, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ViewCheckpoints.class);

  /**
   * The version of the rules that compute views from events. Raised only by a release that computes
   * a different view from the same events, so that other upgrades need not replay the log.
   */
  static final String VIEW_VERSION = "fold-3";

  /** How long startup waits for a journal database that has not responded yet. */
  private static final Duration JOURNAL_TIMEOUT = Duration.ofSeconds(10);

  private static final int TASKS_PER_INTERVAL = 10_000;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final Path directory;
  private final EventLog log;
  private final PayloadCipher cipher;
  private final Limits limits;
  private final BooleanSupplier sideEffectsDone;
  private final ConcurrentSkipListMap<Long, CheckpointFile> files = new ConcurrentSkipListMap<>();
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("skep-checkpoints").factory());
  private final AtomicBoolean writing = new AtomicBoolean();
  private volatile long nextWriteNanos = System.nanoTime();
  private volatile Listener listener = (previousIndex, view) -> {};

  @FunctionalInterface
  public interface Listener {
    /** Called after each write, with the previous checkpoint's index or 0. Must return quickly. */
    void onCheckpoint(long previousIndex, SwarmView view);
  }

  /**
   * Limits on the number and cost of checkpoints, from {@code skep.checkpoints}.
   *
   * @param intervalEvents the number of events between two checkpoints, per 10,000 tasks
   * @param maxBytes the maximum size of all files; if it is exceeded, every other file is deleted
   * @param pauseFactor a checkpoint is followed by a pause of this many times its duration
   */
  public record Limits(long intervalEvents, long maxBytes, int pauseFactor) {
    public static Limits of(Config checkpoints) {
      return new Limits(
          checkpoints.getLong("distance"),
          checkpoints.getBytes("bytes"),
          checkpoints.getInt("rest"));
    }
  }

  private ViewCheckpoints(
      Path directory,
      EventLog log,
      PayloadCipher cipher,
      Limits limits,
      BooleanSupplier sideEffectsDone) {
    this.directory = directory;
    this.log = log;
    this.cipher = cipher;
    this.limits = limits;
    this.sideEffectsDone = sideEffectsDone;
  }

  /**
   * Opens or creates the directory. No checkpoint is written until {@code sideEffectsDone} returns
   * true, because a start from a checkpoint does not repeat the side effects of earlier events.
   */
  public static ViewCheckpoints open(
      Path directory,
      EventLog log,
      PayloadCipher cipher,
      Limits limits,
      BooleanSupplier sideEffectsDone)
      throws IOException {
    Path versionDirectory = directory.resolve(VIEW_VERSION);
    Files.createDirectories(versionDirectory);
    ViewCheckpoints checkpoints =
        new ViewCheckpoints(versionDirectory, log, cipher, limits, sideEffectsDone);
    for (Path other : list(directory)) {
      if (!other.equals(versionDirectory)) {
        for (Path file : list(other)) {
          delete(file);
        }
        delete(other);
      }
    }
    for (Path file : list(versionDirectory)) {
      CheckpointFile.parse(file)
          .ifPresentOrElse(
              found -> checkpoints.files.put(found.index(), found),
              () -> delete(file)); // left incomplete by a crash
    }
    return checkpoints;
  }

  public void setListener(Listener next) {
    listener = next;
  }

  /** Returns the newest view that matches the log, and deletes checkpoints that never will. */
  @Override
  public SwarmView newest() {
    long deadlineNanos = System.nanoTime() + JOURNAL_TIMEOUT.toNanos();
    while (!files.isEmpty() && isLogLoading() && System.nanoTime() - deadlineNanos < 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    for (CheckpointFile file : files.descendingMap().values()) {
      if (file.index() > log.lastIndex() && file.index() <= log.highestSeenIndex()) {
        continue; // the database may still deliver this checkpoint's events
      }
      SwarmView view = file.index() <= log.lastIndex() ? read(file.index()) : SwarmView.empty();
      if (view.index() > 0) {
        return view;
      }
      discard(file);
    }
    return SwarmView.empty();
  }

  /** Whether the journal database has yet to deliver the last event of the newest checkpoint. */
  private boolean isLogLoading() {
    long last = log.lastIndex();
    return last == 0 || last < Math.min(files.lastKey(), log.highestSeenIndex());
  }

  @Override
  public long indexBefore(long index, Instant time) {
    return files.headMap(index, true).descendingMap().values().stream()
        .filter(file -> !file.latestEventTime().isAfter(time))
        .mapToLong(CheckpointFile::index)
        .findFirst()
        .orElse(0);
  }

  @Override
  public Instant latestEventTime() {
    return files.isEmpty() ? Instant.MIN : files.lastEntry().getValue().latestEventTime();
  }

  @Override
  public SwarmView read(long index) {
    CheckpointFile file = files.get(index);
    if (file == null || index <= log.lastArchivedIndex()) {
      return SwarmView.empty();
    }
    try (InputStream disk = new BufferedInputStream(Files.newInputStream(file.path()));
        InputStream decrypting = SealedBlocks.reader(disk, file.name(), cipher);
        DataInputStream in = new DataInputStream(new InflaterInputStream(decrypting))) {
      String fingerprint = in.readUTF();
      if (fingerprint.equals(eventFingerprint(index))) {
        return ViewFormat.read(in);
      }
      LOG.info("checkpoint {} belongs to another log; deleted", file.path());
    } catch (JournalUnavailableException e) {
      LOG.info("checkpoint {} cannot be compared with the log: {}", file.path(), e.getMessage());
      return SwarmView.empty();
    } catch (IOException | RuntimeException e) {
      LOG.warn("checkpoint {} cannot be read; deleted: {}", file.path(), e.toString());
    }
    discard(file);
    return SwarmView.empty();
  }

  /** Returns a text that identifies the event at this index, and differs for any other log. */
  private String eventFingerprint(long index) {
    StoredEvent event =
        log.get(index).orElseThrow(() -> new IllegalStateException("no event " + index));
    return event.term() + " " + event + " " + event.writtenAt();
  }

  @Override
  public void offer(SwarmView view, Instant latestEventTime) {
    // Older checkpoints hold data that retention has removed from the log (up to the horizon).
    files.headMap(view.horizon().index()).values().forEach(this::discard);
    long newest = files.isEmpty() ? 0 : files.lastKey();
    if (view.index() - newest >= intervalFor(view)
        && view.index() > log.lastArchivedIndex()
        && System.nanoTime() - nextWriteNanos >= 0
        && sideEffectsDone.getAsBoolean()
        && !writer.isShutdown()
        && writing.compareAndSet(false, true)) {
      writer.execute(() -> write(view, latestEventTime));
    }
  }

  /** The interval grows with the view, so that the checkpoint cost per event stays constant. */
  private long intervalFor(SwarmView view) {
    return limits.intervalEvents() * Math.max(1, view.tasks().size() / TASKS_PER_INTERVAL);
  }

  private void write(SwarmView view, Instant latestEventTime) {
    long startNanos = System.nanoTime();
    CheckpointFile file = CheckpointFile.inDirectory(directory, view.index(), latestEventTime);
    Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    try (AtomicFile output = AtomicFile.open(file.path(), AtomicFile.PUBLIC)) {
      try (OutputStream encrypting = SealedBlocks.writer(output.out(), file.name(), cipher);
          DataOutputStream out =
              new DataOutputStream(new DeflaterOutputStream(encrypting, deflater))) {
        out.writeUTF(eventFingerprint(view.index()));
        ViewFormat.write(view, out);
      }
      output.rename();
      Long previousIndex = files.lowerKey(file.index());
      files.put(file.index(), file);
      thinOut();
      listener.onCheckpoint(previousIndex == null ? 0 : previousIndex, view);
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "checkpoint {} could not be written; starts take longer: {}", file.path(), e.toString());
    } finally {
      deflater.end();
      nextWriteNanos = System.nanoTime() + limits.pauseFactor() * (System.nanoTime() - startNanos);
      writing.set(false);
    }
  }

  /** Deletes every other file, except the newest, until the total size is within the limit. */
  private void thinOut() {
    while (files.size() > 2 && totalBytes() > limits.maxBytes()) {
      List<CheckpointFile> older = List.copyOf(files.headMap(files.lastKey()).values());
      for (int i = older.size() - 1; i >= 0; i -= 2) {
        discard(older.get(i));
      }
    }
  }

  private long totalBytes() {
    // A file that was deleted externally counts as 0 bytes.
    return files.values().stream().mapToLong(file -> file.path().toFile().length()).sum();
  }

  public void discardAfter(long index) {
    files.tailMap(index, false).values().forEach(this::discard);
  }

  private void discard(CheckpointFile file) {
    files.remove(file.index());
    delete(file.path());
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted", file, e);
    }
  }

  /** Waits for a checkpoint that is being written. */
  @Override
  public void close() {
    writer.close();
  }
}
