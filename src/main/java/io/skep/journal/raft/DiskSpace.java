package io.skep.journal.raft;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the free space on the journal's disk. Writes must leave a reserve. */
final class DiskSpace {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

  /** The additional free space that is needed before writes resume: one file of the Raft log. */
  static final long RESUME_BYTES = 4L << 20;

  private static final int PROBE_BLOCK = 64 << 10;
  private static final String FULL = "No space left on device";
  private static final String READ_ONLY = "Read-only file system";
  private static final List<String> REFUSALS =
      List.of("No space left", "quota exceeded", READ_ONLY);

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
    return isRefusal(error) || !isEnough();
  }

  /** Whether the disk has refused a write, and may accept it later: it is full or read-only. */
  static boolean isRefusal(Throwable error) {
    for (Throwable at = error; at != null; at = at.getCause()) {
      var message = at.getMessage();
      if (message != null && REFUSALS.stream().anyMatch(message::contains)) {
        return true;
      }
    }
    return false;
  }

  static boolean isReadOnly(String error) {
    return error.contains(READ_ONLY);
  }

  /** Returns the system's words for why this disk refuses writes, or has just done so. */
  String refusal() {
    Path probe = dir.resolve("probe");
    try {
      Files.write(probe, new byte[1]);
      return FULL;
    } catch (IOException e) {
      return isReadOnly(String.valueOf(e.getMessage())) ? READ_ONLY : FULL;
    } finally {
      var _ = probe.toFile().delete();
    }
  }

  /**
   * Returns how many of these bytes can be written, by trying. The free space says nothing about
   * quotas, inodes, a read-only disk or what is left for root.
   */
  long writable(long bytes) {
    Path probe = dir.resolve("probe");
    byte[] block = new byte[PROBE_BLOCK];
    long written = 0;
    try (OutputStream out = Files.newOutputStream(probe)) {
      for (; written < bytes; written += block.length) {
        out.write(block);
      }
    } catch (IOException e) {
      LOG.debug("{} takes {} of {} bytes", dir, written, bytes, e);
    }
    var _ = probe.toFile().delete();
    return Math.min(written, bytes);
  }

  boolean hasFree(long bytes) {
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
