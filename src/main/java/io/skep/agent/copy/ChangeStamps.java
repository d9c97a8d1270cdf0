package io.skep.agent.copy;

import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Set;

/**
 * Records an inode's timestamps before it is copied, so that the next pass of the copy can skip the
 * inode if they are unchanged. Decides whether every later change will show in the ctime.
 */
final class ChangeStamps {
  /**
   * The magic numbers of ext4, XFS, Btrfs and F2FS, which update the ctime on the first mmap write
   * after a page was written back. Others, such as tmpfs, may not, so their files are always read.
   */
  private static final Set<Long> MMAP_CTIME_FILE_SYSTEMS =
      Set.of(0xef53L, 0x58465342L, 0x9123683eL, 0xf2f52010L);

  /** A change within the same tick of the file system's clock leaves the ctime unchanged. */
  private static final Duration CLOCK_TICK = Duration.ofMillis(500);

  private static final Duration COARSE_CLOCK_TICK = Duration.ofSeconds(3);

  private final boolean mmapUpdatesCtime;
  private final InstantSource clock;
  private final boolean isFinalPass;

  ChangeStamps(Inode root, InstantSource clock, boolean isFinalPass) throws FileException {
    this.mmapUpdatesCtime = MMAP_CTIME_FILE_SYSTEMS.contains(FreeSpace.statfs(root).getLong(0));
    this.clock = clock;
    this.isFinalPass = isFinalPass;
  }

  /** Returns the stamp of an inode that is about to be read. A regular file must be open. */
  Entry.ChangeStamp beforeReading(Inode inode, FileStatus status) throws FileException {
    boolean hasWholeSeconds =
        status.changed().truncatedTo(ChronoUnit.SECONDS).equals(status.changed());
    Duration tick = hasWholeSeconds ? COARSE_CLOCK_TICK : CLOCK_TICK;
    boolean isCtimeReliable = status.changed().isBefore(clock.instant().minus(tick));
    if (isCtimeReliable && status.isRegular() && status.size() > 0) {
      // The final pass skips the writeback, because its stamps are hardly ever used.
      isCtimeReliable = mmapUpdatesCtime && !isFinalPass;
      if (isCtimeReliable) {
        inode.writeBack(); // flushes dirty pages, so that the next mmap write updates the ctime
      }
    }
    return Entry.ChangeStamp.of(status, isCtimeReliable);
  }
}
