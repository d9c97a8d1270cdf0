package io.skep.journal.cassandra;

import com.typesafe.config.Config;
import io.skep.external.files.Directories;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy, on this manager's disk, of the newest rows of the event log in Cassandra. After a restart
 * the copy shows how long the log must be, and a repair restores lost rows from it.
 *
 * <p>A write never waits for the disk: rows are synced in the background, about once a second. If
 * the disk fails, the journal (log writer) continues without the copy. Used by the journal's
 * thread.
 */
final class LocalTail implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalTail.class);

  /** Each file covers 1/FILES of the size and age limits, so they are exceeded only slightly. */
  private static final int FILES = 8;

  private final TailFiles files;
  private final Limits limits;
  private final InstantSource clock;
  private final ExecutorService background =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("skep-cassandra-tail").factory());
  private volatile LogRowPosition lastSeen;
  private @Nullable FileChannel currentFile;
  private Instant fileStartedAt = Instant.EPOCH;
  private Instant lastTrimAt = Instant.EPOCH;
  private long bytes; // in the current file
  private boolean unsynced;
  private boolean failing;

  /** How much is retained; see {@code skep.cassandra.tail}. */
  record Limits(long bytes, Duration age) {
    static Limits of(Config all) {
      return new Limits(
          all.getBytes("skep.cassandra.tail.size"), all.getDuration("skep.cassandra.tail.age"));
    }
  }

  LocalTail(TailFiles files, Limits limits, InstantSource clock) throws IOException {
    this.files = files;
    this.limits = limits;
    this.clock = clock;
    this.lastSeen = files.lastSeen();
  }

  /** The newest event that this manager has ever seen committed. */
  LogRowPosition lastSeen() {
    return lastSeen;
  }

  /** Appends the committed rows that the copy does not have yet; must be called in order. */
  void add(List<LogRow> committed) {
    var rows = committed.stream().filter(row -> row.index() > lastSeen.index()).toList();
    if (rows.isEmpty()) {
      return;
    }
    lastSeen = rows.getLast().position();
    try {
      var file = fileFor(rows.getFirst().index());
      for (var next = RowFile.encode(rows); next.hasRemaining(); ) {
        bytes += file.write(next);
      }
      unsynced = true;
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("the newest events are not copied to {}: {}", files.directory(), e.toString());
      }
      failing = true;
      closeCurrentFile();
    }
  }

  private FileChannel fileFor(long index) throws IOException {
    var file = currentFile;
    if (file == null || bytes > limits.bytes() / FILES) {
      closeCurrentFile();
      Files.createDirectories(files.directory());
      file =
          FileChannel.open(
              files.fileStartingAt(index),
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE);
      currentFile = file;
      fileStartedAt = clock.instant();
      lastTrimAt = Instant.EPOCH;
      bytes = 0;
      inBackground(() -> Directories.sync(files.directory()));
    }
    return file;
  }

  /** Syncs new rows and deletes old ones. Call only while Cassandra is known to have all rows. */
  void syncAndTrim() {
    var file = currentFile;
    var now = clock.instant();
    var maxFileAge = limits.age().dividedBy(FILES);
    if (file != null && now.isAfter(fileStartedAt.plus(maxFileAge))) {
      closeCurrentFile();
    } else if (file != null && unsynced) {
      inBackground(() -> file.force(false));
    }
    unsynced = false;
    if (now.isAfter(lastTrimAt.plus(maxFileAge))) {
      lastTrimAt = now;
      var upTo = lastSeen;
      boolean keepNewestFile = currentFile != null;
      inBackground(() -> trim(upTo, now.minus(limits.age()), keepNewestFile));
    }
  }

  private void trim(LogRowPosition upTo, Instant cutoff, boolean keepNewestFile)
      throws IOException {
    var newest = files.fileStartingAt(upTo.index());
    var all = files.rowFiles().stream().filter(file -> file.compareTo(newest) <= 0).toList();
    var expired = new ArrayList<Path>();
    long newerBytes = 0;
    for (var file : all.reversed()) {
      boolean isOld =
          newerBytes > limits.bytes()
              || Files.getLastModifiedTime(file).toInstant().isBefore(cutoff);
      if (isOld && !(keepNewestFile && file.equals(all.getLast()))) {
        expired.add(file);
      }
      newerBytes += Files.size(file);
    }
    if (!expired.isEmpty()) {
      files.writeLastSeen(upTo); // so that the position survives the deletion of all rows
    }
    for (var file : expired) {
      Files.deleteIfExists(file);
    }
  }

  private void closeCurrentFile() {
    var file = currentFile;
    currentFile = null;
    if (file != null) {
      inBackground(
          () -> {
            try (file) {
              file.force(false);
            }
          });
    }
  }

  private interface DiskWork {
    void run() throws IOException;
  }

  private void inBackground(DiskWork work) {
    background.execute(
        () -> {
          try {
            work.run();
          } catch (ClosedChannelException | NoSuchFileException e) {
            LOG.debug("{} is closed or removed", files.directory(), e);
          } catch (IOException e) {
            LOG.warn("{} cannot be synced or trimmed: {}", files.directory(), e.toString());
          }
        });
  }

  @Override
  public void close() {
    closeCurrentFile();
    background.close();
  }
}
