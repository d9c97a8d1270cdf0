package io.skep.agent.copy;

import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Set;

/** Decides whether every later change of an inode will show in its ctime. */
final class Stamps {
  /**
   * Ext4, XFS, Btrfs and F2FS, which stamp the first write through a mapping after a page has been
   * written back. Others, such as tmpfs, may not, so their files are read in every pass.
   */
  private static final Set<Long> STAMPING = Set.of(0xef53L, 0x58465342L, 0x9123683eL, 0xf2f52010L);

  /** A change in the same tick of the file system's clock gets the same stamp. */
  private static final Duration TICK = Duration.ofMillis(500);

  private static final Duration TICK_OF_WHOLE_SECONDS = Duration.ofSeconds(3);

  private final boolean stampsMappedWrites;
  private final InstantSource clock;
  private final boolean last;

  Stamps(Inode root, InstantSource clock, boolean last) throws FileException {
    this.stampsMappedWrites = STAMPING.contains(Room.statfs(root).getLong(0));
    this.clock = clock;
    this.last = last;
  }

  /** Returns the stamp of an inode that is about to be read; for a regular file, the open one. */
  Entry.Stamp beforeReading(Inode inode, Status status) throws FileException {
    boolean isWhole = status.changed().truncatedTo(ChronoUnit.SECONDS).equals(status.changed());
    Duration tick = isWhole ? TICK_OF_WHOLE_SECONDS : TICK;
    boolean showsChanges = status.changed().isBefore(clock.instant().minus(tick));
    if (showsChanges && status.isRegular() && status.size() > 0) {
      // The last pass does not wait for this disk, as its stamps are hardly ever needed.
      showsChanges = stampsMappedWrites && !last;
      if (showsChanges) {
        inode.writeBack();
      }
    }
    return Entry.Stamp.of(status, showsChanges);
  }
}
