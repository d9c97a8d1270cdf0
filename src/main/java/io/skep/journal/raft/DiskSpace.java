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

/** Checks the free space on the journal's disk, and recognizes full-disk errors. */
final class DiskSpace {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

  /** The extra free space needed before writes resume: one segment of the Raft log. */
  static final long RESUME_BYTES = 4L << 20;

  private static final int PROBE_BLOCK = 64 << 10;
  private static final String FULL = "No space left on device";
  private static final String READ_ONLY = "Read-only file system";
  private static final List<String> REFUSALS =
      List.of("No space left", "quota exceeded", READ_ONLY);

  private final Path dir;
  private final long reserveBytes;

  /** Cached, because looking it up reads the whole mount table. */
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
   * Whether there is enough space to resume writing. The threshold is higher than that of {@link
   * #isEnough}, so that writes do not stop again immediately.
   */
  boolean isEnoughToResume() {
    return hasFree(reserveBytes + RESUME_BYTES);
  }

  /** Whether a failure was caused by a full disk, according to its message or the free space. */
  boolean wasMissing(Throwable error) {
    return isRefusal(error) || !isEnough();
  }

  /** Whether an error reports a full or read-only disk, which may accept the write later. */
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

  /** Probes why writes fail, and returns the error text of ENOSPC or EROFS. */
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
   * Returns how many of {@code bytes} can be written, by writing a probe file. The reported free
   * space ignores quotas, inodes, a read-only disk and the blocks reserved for root.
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
