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
  static final long RESUME_MARGIN_BYTES = 4L << 20;

  private static final int PROBE_BLOCK_BYTES = 64 << 10;
  private static final String ENOSPC_MESSAGE = "No space left on device";
  private static final String EROFS_MESSAGE = "Read-only file system";
  private static final List<String> WRITE_ERROR_MESSAGES =
      List.of("No space left", "quota exceeded", EROFS_MESSAGE);

  private final Path dir;
  private final long minFreeBytes;

  /** Cached, because looking it up reads the whole mount table. */
  private volatile @Nullable FileStore store;

  DiskSpace(Path dir, long minFreeBytes) {
    this.dir = dir;
    this.minFreeBytes = minFreeBytes;
  }

  boolean isEnough() {
    return hasFree(minFreeBytes);
  }

  /** Needs more than {@link #isEnough}, so that writes do not stop again immediately. */
  boolean isEnoughToResume() {
    return hasFree(minFreeBytes + RESUME_MARGIN_BYTES);
  }

  /** Whether a failure was caused by a full disk, according to its message or the free space. */
  boolean isCausedByFullDisk(Throwable error) {
    return isFullOrReadOnly(error) || !isEnough();
  }

  /** Whether an error reports a full or read-only disk, which may accept the write later. */
  static boolean isFullOrReadOnly(Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      var message = cause.getMessage();
      if (message != null && WRITE_ERROR_MESSAGES.stream().anyMatch(message::contains)) {
        return true;
      }
    }
    return false;
  }

  static boolean isReadOnly(String error) {
    return error.contains(EROFS_MESSAGE);
  }

  /** Probes why writes fail, and returns the error text of ENOSPC or EROFS. */
  String writeErrorMessage() {
    Path probe = dir.resolve("probe");
    try {
      Files.write(probe, new byte[1]);
      return ENOSPC_MESSAGE;
    } catch (IOException e) {
      return isReadOnly(String.valueOf(e.getMessage())) ? EROFS_MESSAGE : ENOSPC_MESSAGE;
    } finally {
      var _ = probe.toFile().delete();
    }
  }

  /**
   * Returns how many of {@code bytes} can be written, by writing a probe file. The reported free
   * space ignores quotas, inodes, a read-only disk and the blocks reserved for root.
   */
  long probeWritableBytes(long bytes) {
    Path probe = dir.resolve("probe");
    byte[] block = new byte[PROBE_BLOCK_BYTES];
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
      FileStore cached = store;
      if (cached == null) {
        cached = Files.getFileStore(dir);
        store = cached;
      }
      return cached.getUsableSpace() >= bytes;
    } catch (IOException e) {
      LOG.warn("cannot ask for the free space of {}", dir, e);
      return true;
    }
  }
}
