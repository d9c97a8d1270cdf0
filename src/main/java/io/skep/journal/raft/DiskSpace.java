package io.skep.journal.raft;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the free space on the journal's disk. Writes must leave a reserve. */
final class DiskSpace {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

  /** The additional free space that is needed before writes resume: one file of the Raft log. */
  private static final long RESUME_BYTES = 4L << 20;

  private final Path dir;
  private final long reserveBytes;

  /** Kept, as finding it reads the table of all mounts. */
  private volatile @Nullable FileStore store;

  DiskSpace(Path dir, long reserveBytes) {
    this.dir = dir;
    this.reserveBytes = reserveBytes;
  }

  /** Whether there is enough space to continue writing. */
  boolean isEnough() {
    return hasFree(reserveBytes);
  }

  /**
   * Whether there is enough space to resume writing. It needs more space than to continue, so that
   * writes do not stop again at once.
   */
  boolean isEnoughToResume() {
    return hasFree(reserveBytes + RESUME_BYTES);
  }

  /** Whether a failure was caused by a full disk, according to its message or the free space. */
  boolean wasMissing(Throwable error) {
    for (Throwable at = error; at != null; at = at.getCause()) {
      var message = at.getMessage();
      if (message != null && message.contains("No space left")) {
        return true;
      }
    }
    return !isEnough();
  }

  private boolean hasFree(long bytes) {
    try {
      FileStore known = store;
      if (known == null) {
        known = Files.getFileStore(dir);
        store = known;
      }
      return known.getUsableSpace() >= bytes;
    } catch (IOException e) {
      LOG.warn("cannot ask for the free space of {}", dir, e);
      return true;
    }
  }
}
