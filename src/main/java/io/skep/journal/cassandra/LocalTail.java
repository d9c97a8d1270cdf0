package io.skep.journal.cassandra;

import com.typesafe.config.Config;
import io.skep.files.Directories;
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
 * A copy, on this manager's disk, of the newest rows committed to Cassandra. After a restart it
 * shows how long the log must be, and a repair restores lost rows from it.
 *
 * <p>A write never waits for the disk: rows are synced in the background, about once a second. If
 * the disk fails, the journal continues without the copy. Used by the journal's thread.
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
  private volatile LogPlace seen;
  private @Nullable FileChannel current;
  private Instant began = Instant.EPOCH;
  private Instant trimmed = Instant.EPOCH;
  private long bytes;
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
    this.seen = files.seen();
  }

  /** The newest event that this manager has ever seen committed. */
  LogPlace seen() {
    return seen;
  }

  /** Appends the committed rows that the copy does not have yet; must be called in order. */
  void add(List<LogRow> committed) {
    var rows = committed.stream().filter(row -> row.index() > seen.index()).toList();
    if (rows.isEmpty()) {
      return;
    }
    seen = rows.getLast().place();
    try {
      var file = fileFor(rows.getFirst().index());
      for (var next = RowFile.bytes(rows); next.hasRemaining(); ) {
        bytes += file.write(next);
      }
      unsynced = true;
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("the newest events are not copied to {}: {}", files.folder(), e.toString());
      }
      failing = true;
      endFile();
    }
  }

  private FileChannel fileFor(long index) throws IOException {
    var file = current;
    if (file == null || bytes > limits.bytes() / FILES) {
      endFile();
      Files.createDirectories(files.folder());
      file =
          FileChannel.open(
              files.startingAt(index),
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE);
      current = file;
      began = clock.instant();
      trimmed = Instant.EPOCH;
      bytes = 0;
      later(() -> Directories.sync(files.folder()));
    }
    return file;
  }

  /** Syncs new rows and deletes old ones. Call only while Cassandra is known to have all rows. */
  void tidy() {
    var file = current;
    var now = clock.instant();
    var share = limits.age().dividedBy(FILES);
    if (file != null && now.isAfter(began.plus(share))) {
      endFile();
    } else if (file != null && unsynced) {
      later(() -> file.force(false));
    }
    unsynced = false;
    if (now.isAfter(trimmed.plus(share))) {
      trimmed = now;
      var upTo = seen;
      boolean keepsNewest = current != null;
      later(() -> trim(upTo, now.minus(limits.age()), keepsNewest));
    }
  }

  private void trim(LogPlace upTo, Instant oldest, boolean keepsNewest) throws IOException {
    var newest = files.startingAt(upTo.index());
    var all = files.all().stream().filter(file -> file.compareTo(newest) <= 0).toList();
    var old = new ArrayList<Path>();
    long newer = 0;
    for (var file : all.reversed()) {
      boolean isOld =
          newer > limits.bytes() || Files.getLastModifiedTime(file).toInstant().isBefore(oldest);
      if (isOld && !(keepsNewest && file.equals(all.getLast()))) {
        old.add(file);
      }
      newer += Files.size(file);
    }
    if (!old.isEmpty()) {
      files.mark(upTo);
    }
    for (var file : old) {
      Files.deleteIfExists(file);
    }
  }

  private void endFile() {
    var file = current;
    current = null;
    if (file != null) {
      later(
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

  private void later(DiskWork work) {
    background.execute(
        () -> {
          try {
            work.run();
          } catch (ClosedChannelException | NoSuchFileException e) {
            LOG.debug("{} is closed or removed", files.folder(), e);
          } catch (IOException e) {
            LOG.warn("{} cannot be synced or trimmed: {}", files.folder(), e.toString());
          }
        });
  }

  @Override
  public void close() {
    endFile();
    background.close();
  }
}
