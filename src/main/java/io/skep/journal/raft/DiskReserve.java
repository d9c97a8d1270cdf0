package io.skep.journal.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves space on the journal's disk with ballast files of 1 MiB. The files are deleted when the
 * journal must write to a full disk, but only a few at a time, because the process that filled the
 * disk may take the freed space. Thread-safe.
 */
final class DiskReserve {
  static final int FILE_BYTES = 1 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
  private static final long MOST_BYTES = 64L * FILE_BYTES;

  /** The number of files created in the first batch, even if the disk is nearly full. */
  private static final int FIRST_FILES = 16;

  /** How long to watch whether another process takes freed space; a busy host reacts slowly. */
  private static final Duration OTHER_WRITER = Duration.ofMillis(1_500);

  private static final Duration POLL = Duration.ofMillis(100);

  private final Path dir;
  private final DiskSpace disk;
  private final long leastFreeBytes;
  private final int wanted;
  private int files;

  /**
   * Counts the ballast files that an earlier process has left.
   *
   * @param leastFreeBytes the space that must stay free besides the reserve; also the size of the
   *     reserve, up to 64 MiB
   */
  DiskReserve(Path dir, DiskSpace disk, long leastFreeBytes) {
    this.dir = dir;
    this.disk = disk;
    this.leastFreeBytes = leastFreeBytes;
    this.wanted = (int) (Math.min(MOST_BYTES, leastFreeBytes) / FILE_BYTES);
    while (file(files).toFile().length() == FILE_BYTES) {
      files++;
    }
  }

  private Path file(int number) {
    return dir.resolve(Integer.toString(number));
  }

  /** Adds ballast files up to the target size, unless the disk would get close to its limit. */
  synchronized void grow() {
    try {
      while (files < wanted && disk.hasFree(mustStayFree())) {
        Files.createDirectories(dir);
        Files.write(file(files), new byte[FILE_BYTES]);
        if (++files >= FIRST_FILES) {
          return;
        }
      }
    } catch (IOException e) {
      LOG.debug("the reserve in {} cannot grow", dir, e);
      var _ = file(files).toFile().delete();
    }
  }

  private long mustStayFree() {
    return leastFreeBytes + (files < FIRST_FILES ? 2 * DiskSpace.RESUME_BYTES : leastFreeBytes);
  }

  /**
   * Deletes ballast files until {@code bytes} can be written. Stops after one file if another
   * process immediately takes the freed space.
   *
   * @return whether there is enough space
   */
  synchronized boolean provide(long bytes) {
    long missing = bytes - disk.writable(bytes);
    int before = files;
    while (missing > 0 && files > 0 && file(files - 1).toFile().delete()) {
      files--;
      missing -= FILE_BYTES;
      if (missing > 0 && files == before - 1 && isTakenAtOnce()) {
        break;
      }
    }
    if (files < before) {
      LOG.warn(
          "the disk of {} is full: gave up {} MiB of its reserve, {} MiB are left",
          dir.getParent(),
          before - files,
          files);
    }
    return missing <= 0;
  }

  private boolean isTakenAtOnce() {
    for (long poll = 0; poll < OTHER_WRITER.dividedBy(POLL); poll++) {
      LockSupport.parkNanos(POLL.toNanos());
      if (disk.writable(1) == 0) {
        return true;
      }
    }
    return false;
  }
}
