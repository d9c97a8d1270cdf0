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
  private static final long MAX_RESERVE_BYTES = 64L * FILE_BYTES;

  /** {@link #grow} creates this many files at once, then one per call if there is ample space. */
  private static final int INITIAL_FILES = 16;

  /** How long to watch whether another process takes freed space; a busy host reacts slowly. */
  private static final Duration WATCH_DURATION = Duration.ofMillis(1_500);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Path dir;
  private final DiskSpace disk;
  private final long minFreeBytes;
  private final int targetFileCount;
  private int fileCount;

  /**
   * Counts the ballast files that an earlier process has left. {@code minFreeBytes} must stay free
   * besides the reserve, and is also the size of the reserve, up to 64 MiB.
   */
  DiskReserve(Path dir, DiskSpace disk, long minFreeBytes) {
    this.dir = dir;
    this.disk = disk;
    this.minFreeBytes = minFreeBytes;
    this.targetFileCount = (int) (Math.min(MAX_RESERVE_BYTES, minFreeBytes) / FILE_BYTES);
    while (file(fileCount).toFile().length() == FILE_BYTES) {
      fileCount++;
    }
  }

  private Path file(int number) {
    return dir.resolve(Integer.toString(number));
  }

  /** Adds ballast files towards the target size, unless the disk would get close to its limit. */
  synchronized void grow() {
    try {
      while (fileCount < targetFileCount && disk.hasFree(freeBytesNeededToGrow())) {
        Files.createDirectories(dir);
        Files.write(file(fileCount), new byte[FILE_BYTES]);
        if (++fileCount >= INITIAL_FILES) {
          return;
        }
      }
    } catch (IOException e) {
      LOG.debug("the reserve in {} cannot grow", dir, e);
      var _ = file(fileCount).toFile().delete();
    }
  }

  /** The margin is the extra space that the journal needs to resume writing after a full disk. */
  private long freeBytesNeededToGrow() {
    return minFreeBytes
        + (fileCount < INITIAL_FILES ? 2 * DiskSpace.RESUME_MARGIN_BYTES : minFreeBytes);
  }

  /**
   * Deletes ballast files until {@code bytes} can be written, and returns whether they can. Stops
   * after one file if another process immediately takes the freed space.
   */
  synchronized boolean releaseFor(long bytes) {
    long missingBytes = bytes - disk.probeWritableBytes(bytes);
    int countBefore = fileCount;
    while (missingBytes > 0 && fileCount > 0 && file(fileCount - 1).toFile().delete()) {
      fileCount--;
      missingBytes -= FILE_BYTES;
      if (missingBytes > 0 && fileCount == countBefore - 1 && isFreedSpaceTaken()) {
        break;
      }
    }
    if (fileCount < countBefore) {
      LOG.warn(
          "the disk of {} is full: released {} MiB of its reserve, {} MiB are left",
          dir.getParent(),
          countBefore - fileCount,
          fileCount);
    }
    return missingBytes <= 0;
  }

  private boolean isFreedSpaceTaken() {
    for (long poll = 0; poll < WATCH_DURATION.dividedBy(POLL_INTERVAL); poll++) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      if (disk.probeWritableBytes(1) == 0) {
        return true;
      }
    }
    return false;
  }
}
